// Usage: client.js URL ORDER... Prints each response. Each attempt has another boundary and order of fields.
const promiseRetry = require("promise-retry");
const [url, ...orders] = process.argv.slice(2);

const post = (order) => promiseRetry({ retries: 1000, minTimeout: 100, maxTimeout: 500 }, async (retry, attempt) => {
  const form = new FormData(), fields = [["order", order], ["item", "lamp"]];
  for (const field of attempt % 2 ? fields : fields.reverse()) form.append(...field);

  // As text, the body keeps the boundary of its header through redirects.
  const encoded = new Response(form);
  const headers = { "Idempotency-Key": order, "Content-Type": encoded.headers.get("Content-Type") };
  const body = await encoded.text();

  const response = await fetch(url, { method: "POST", headers, body, signal: AbortSignal.timeout(400) }).catch(retry);
  const text = await response.text().catch(retry);
  if ([409, 502, 503, 504].includes(response.status)) retry(new Error(text));
  return `${response.status} ${text}`;
});

Array.from({ length: 5 }, async () => {
  while (orders.length) console.log(await post(orders.pop()));
});
