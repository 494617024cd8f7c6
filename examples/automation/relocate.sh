#!/bin/bash
# Relocates a service, prints the answer, and waits until it runs there. Needs Debian's amqp-tools.
# usage: AMQP_URL=amqps://USER:PASSWORD@HOST:PORT[,...] relocate.sh SERVICE NODE     (BUS_PREFIX where the cluster has one)
set -euo pipefail
[[ $# == 2 ]] || { sed -n 's/^# usage/usage/p' "$0" >&2; exit 2; }
[[ $1 == *:* ]] && service=$1 || service=service:$1
node=$2 prefix=${BUS_PREFIX:-} id=relocate-$$-$(date +%s) authority=${SSL_CERT_FILE:-/etc/quorate/trust/ca.pem} heard='' consumer=''
IFS=, read -r -a urls <<<"${AMQP_URL:-amqp://localhost}"
trap 'kill $consumer 2>/dev/null || true' EXIT

say() {
  timeout 5 amqp-publish "${broker[@]}" --exchange "$prefix$1" --routing-key any --content-type application/json \
    --reply-to "$queue" --body "$2"
}

# Prints the first message that matches $1. Fails after $2 seconds, or when the connection ends.
hear() {
  local deadline=$((SECONDS + $2)) line
  until grep --max-count 1 "$1" <<<"$heard"; do
    ((SECONDS < deadline)) && read -r -t $((deadline - SECONDS)) -u 3 line || return 1
    heard+=$line$'\n'
  done
}

# Sends the command through the broker $1, and prints the answer. Every attempt has the same id, so the cluster executes the command once.
ask() {
  broker=(--url "${1%/}") queue=${prefix}operator.$id.$attempt
  [[ ! -e $authority ]] || broker+=(--cacert "$authority")
  # One queue for answers and events, each a line. Once anything comes out of it, it is bound: so a question is asked until that is so.
  exec 3< <(exec timeout 120 amqp-consume "${broker[@]}" --exclusive --queue "$queue" --exchange "${prefix}ServiceTransitioned" \
    --routing-key any -- sh -c 'tr -d "\n"; echo' 2>/dev/null)
  consumer=$!
  for _ in {1..10}; do
    say GetCluster '{}' || return 1
    read -r -t 1 -u 3 || continue
    say RelocateService "{\"requestId\": \"$id\", \"service\": \"$service\", \"node\": \"$node\"}" && hear "\"requestId\":\"$id\"" 20
    return
  done
  return 1
}

attempt=0
until ask "${urls[attempt++ % ${#urls[@]}]}"; do
  ((SECONDS < 120)) || { echo "timed out waiting for $service on $node" >&2; exit 1; }
  kill "$consumer" 2>/dev/null || true
  sleep 0.5
done
answer=$(hear "\"requestId\":\"$id\"" 0)
[[ $answer == *'"result":"success"'* ]] || exit 1
owner=$(sed -n 's/.*"owner":"\([^"]*\)".*/\1/p' <<<"$answer")
[[ $owner == "$node" ]] || { echo "$service runs on $owner, not on $node" >&2; exit 1; }
# The answer is the proof. The event may have gone to another broker, or come between two connections.
hear "\"service\": *\"$service\".*\"to\": *\"started\".*\"owner\": *\"$node\"" 10 | sed 's/.*"message": *\({[^}]*}\).*/\1/' || true
