# Usage: client.sh URL ORDER... Prints each response. Each order is posted twice, the second time with swapped fields.
export url=$1
shift

post() {
  curl -q --silent --fail --location --max-time 0.4 --retry 1000 --retry-delay 1 --retry-all-errors \
    --header "Idempotency-Key: $1" --form "$2" --form "$3" --write-out '|%{http_code}' "$url"
}

order() {
  first=$(post "$1" "order=$1" item=lamp) && second=$(post "$1" item=lamp "order=$1") &&
    [ "$first" = "$second" ] && echo "${first#*|} ${first%|*}"
}

export -f post order
printf '%s\n' "$@" | xargs -P 8 -n 1 bash -c 'order "$0"'
