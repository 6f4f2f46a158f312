"""Usage: client.py URL ORDER... Prints each response. Each attempt is compressed anew, with another timestamp."""
import gzip
import json
import sys
from concurrent.futures import ThreadPoolExecutor

import requests
from tenacity import retry, retry_if_exception, stop_after_attempt, wait_random


def temporary(error):
    return error.response is None or error.response.status_code in (409, 502, 503, 504)


@retry(retry=retry_if_exception(temporary), stop=stop_after_attempt(1000), wait=wait_random(0.1, 0.5), reraise=True)
def post(order):
    body = gzip.compress(json.dumps({"order": order, "item": "lamp"}).encode())
    headers = {"Idempotency-Key": order, "Content-Type": "application/json", "Content-Encoding": "gzip"}
    response = requests.post(sys.argv[1], body, headers=headers, timeout=0.4)
    response.raise_for_status()
    return f"{response.status_code} {response.text}"


with ThreadPoolExecutor(5) as pool:
    print(*pool.map(post, sys.argv[2:]), sep="\n")
