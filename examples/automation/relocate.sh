#!/bin/bash
# Relocates a service, prints the answer, and waits until it runs there. Needs Debian's amqp-tools.
# usage: AMQP_URL=amqp://USER:PASSWORD@HOST relocate.sh SERVICE NODE     (BUS_PREFIX where the cluster has one)
set -euo pipefail
[[ $# == 2 ]] || { sed -n 's/^# usage/usage/p' "$0" >&2; exit 2; }
[[ $1 == *:* ]] && service=$1 || service=service:$1
node=$2 url=${AMQP_URL:-amqp://localhost} prefix=${BUS_PREFIX:-} id=relocate-$$-$(date +%s) heard=''
say() { amqp-publish --url "$url" --exchange "$prefix$1" --routing-key any --content-type application/json --reply-to "${prefix}operator.$id" --body "$2"; }
hear() { read -r -t 120 -u "$told" line || { echo "timed out waiting for $service on $node" >&2; exit 1; }; heard+=$line$'\n'; }

# One queue for answers and events, each a line. Once anything comes out of it, it is bound: so a question is asked until that is so.
exec {told}< <(exec timeout 300 amqp-consume --url "$url" --exclusive --queue "${prefix}operator.$id" --exchange "${prefix}ServiceTransitioned" --routing-key any -- sh -c 'tr -d "\n"; echo' 2>/dev/null)
trap "kill $! || true" EXIT
for _ in {1..60}; do say GetCluster '{}'; read -r -t 1 -u "$told" && break; done

say RelocateService "{\"requestId\": \"$id\", \"service\": \"$service\", \"node\": \"$node\"}"
until grep "\"requestId\":\"$id\"" <<<"$heard"; do hear; done
[[ $heard == *"\"requestId\":\"$id\""*'"result":"success"'* ]] || exit 1
owner=$(sed -n "/\"requestId\":\"$id\"/s/.*\"owner\":\"\([^\"]*\)\".*/\1/p" <<<"$heard")
[[ $owner == "$node" ]] || { echo "$service runs on $owner, not on $node" >&2; exit 1; }
until grep --max-count 1 "\"service\": *\"$service\".*\"to\": *\"started\".*\"owner\": *\"$node\"" <<<"$heard" | sed 's/.*"message": *\({[^}]*}\).*/\1/'; do hear; done
