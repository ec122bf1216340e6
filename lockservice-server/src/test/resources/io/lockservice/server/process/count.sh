#!/bin/sh
# Adds 1 to the file "count" ROUNDS times, under a lock and with one curl at a time: count.sh ROUNDS URL...
set -eu
rounds=$1
shift
urls=$*

# Asks the replicas in turn until one answers with a status that matches: ask STATUSES METHOD PATH [OPTION...]
ask() {
    statuses=$1 method=$2 path=$3
    shift 3
    while :; do
        for url in $urls; do
            if curl -s --noproxy '*' -o "reply-$$" -w '%{http_code}' -X "$method" "$url$path" "$@" | grep -qE "$statuses"; then
                return
            fi
        done
    done
}

for round in $(seq "$rounds"); do
    ask 200 PUT /v1/locks/ls/local/count -H "Idempotency-Key: $$-$round" -H 'Content-Type: application/json' \
        -d '{"leaseMs":600000,"waitMs":30000}'
    count=$(cat count)
    release=$(sed 's/.*"release":"\([^"]*\)".*/\1/' "reply-$$")
    ask 200 POST "$release/keepalive"
    echo $((count + 1)) > "next-$$"
    mv "next-$$" count
    ask '204|410' DELETE "$release"
done
