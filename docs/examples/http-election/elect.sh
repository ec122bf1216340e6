#!/bin/sh
# A leader election with curl, for Linux. Usage: elect.sh NAME
#
# The rules:
# 1. Keep-alive. Send one after the other, to the next replica if one fails. Each answer is good for four fifths of its
#    remainingMs, counted from when the request was sent. The last fifth allows for clocks that run at different speeds.
# 2. Events. A keep-alive also succeeds after an operator has released the lock by force. Only the event lock-lost shows that,
#    or events-dropped if it may have been missed. Acknowledge the other events with their seq.
# 3. When to stop. Stop after such an event, after session-expired, or if that time would be over during the next step of the
#    work. Only then close the session, and start again with a new one.
# 4. Token. The process may be paused after any check, so send the token with every write.
name=${1:?usage: elect.sh NAME}
replicas=${LOCKSERVICE_CELL:-http://127.0.0.1:7301,http://127.0.0.1:7302,http://127.0.0.1:7303},
lock=/v1/locks/ls/local/examples/http-leader
step_ms=1000
session='' token=''

# One step of the leader's work. It must take less than step_ms.
work() { echo "$name leads with token $token"; }

# Unlike the date, the uptime is never set back.
now_ms() { awk '{ printf "%.0f", $1 * 1000 }' /proc/uptime; }

# The last value of a field in the answer.
field() { printf '%s' "$answer" | sed -n "s/.*\"$1\":\"\{0,1\}\([a-z0-9]*\).*/\1/p"; }

# call METHOD PATH [BODY] sets answer, and fails unless the status is 2xx.
call() {
    answer=$(curl -s --max-time 1.5 -w ' %{http_code}' -X "$1" "${replicas%%,*}$2" \
        -H 'Content-Type: application/json' -H "Lockservice-Session:$session" -d "$3") || answer='no answer'
    case $answer in *' 2'??) return ;; esac
    echo "${replicas%%,*}: $answer" >&2
    replicas=${replicas#*,}${replicas%%,*},
    sleep 0.2
    return 1
}

campaign() {
    ack=0 good_until=0
    while true; do
        sent=$(now_ms)
        call POST "/v1/sessions/$session/keepalive" "{\"ack\":$ack,\"waitMs\":500}"
        case $answer in *'"session-expired"'* | *'"lock-lost"'* | *'"events-dropped"'*) return ;; esac
        remaining=$(field remainingMs) seq=$(field seq)
        [ -z "$remaining" ] || good_until=$((sent + remaining * 4 / 5))
        ack=${seq:-$ack}
        if [ -z "$token" ]; then
            call PUT $lock '{"waitMs":1,"keepPlace":true}' && token=$(field token)
        fi
        if [ -n "$token" ]; then
            [ $(($(now_ms) + step_ms)) -lt $good_until ] || return
            work
        fi
    done
}

stop() {
    [ -z "$token" ] || echo "$name has stopped"
    [ -z "$session" ] || call DELETE "/v1/sessions/$session"
    session='' token=''
}

trap 'stop; exit' INT TERM
while true; do
    call POST /v1/sessions "{\"client\":\"$name\",\"leaseMs\":8000}" && session=$(field session)
    [ -z "$session" ] || campaign
    stop
done
