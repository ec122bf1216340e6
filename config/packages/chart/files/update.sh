#!/bin/sh
# Replaces the outdated pods of the StatefulSets $SETS in $NAMESPACE, and never stops a pod that serves while the cell needs it.
# The image has no tool for JSON, so this searches the API server's replies as text.
set -u
trap 'exit 143' TERM
account=/var/run/secrets/kubernetes.io/serviceaccount
pods=api/v1/namespaces/$NAMESPACE/pods

api() {
    path=$1
    shift
    printf 'Authorization: Bearer %s' "$(cat $account/token)" | curl -sS --max-time 20 --noproxy '*' --cacert $account/ca.crt \
        -H @- -H 'Content-Type: application/json' "$@" "https://kubernetes.default.svc/$path?pretty=false"
}
# Prints the first string with this key in $reply.
field() { printf %s "$reply" | grep -oE "\"$1\":\"[^\"]*\"" | head -n 1 | cut -d : -f 2- | tr -d '"'; }
# The same for a number, which no label with that key can hide.
number() { printf %s "$reply" | grep -oE "\"$1\":[0-9]+" | head -n 1 | cut -d : -f 2; }
said=
say() {
    [ "$*" = "$said" ] || echo "$*"
    said=$*
}

# Sets $down to the pods that are not ready, $outdated to the outdated ones, and $broken to those that are both. The last two have
# NAME/UID, so that a request cannot hit a pod's successor.
look() {
    reply=$(api "apis/apps/v1/namespaces/$NAMESPACE/statefulsets/$name")
    revision=$(field updateRevision) first=$(number start) replicas=$(number replicas) available=$(number availableReplicas)
    if [ -z "$revision" ] || [ "$(number generation)" != "$(number observedGeneration)" ]; then
        say "waiting for the StatefulSet $(field message)"
        return 1
    fi
    down='' outdated='' broken=''
    for id in $(seq "$first" $((first + replicas - 1))); do
        pod=$name-$id
        reply=$(api "$pods/$pod")
        hash=$(field controller-revision-hash)
        if [ -z "$hash" ] || [ -n "$(field deletionTimestamp)" ]; then
            down="$down $pod"
            continue
        fi
        [ "$hash" = "$revision" ] || outdated=" $pod/$(field uid)$outdated"
        if ! printf %s "$reply" | grep -q '"type":"Ready",[^}]*"status":"True"'; then
            down="$down $pod"
            [ "$hash" = "$revision" ] || broken="$broken $pod/$(field uid)"
        fi
    done
}
only() { printf '{"preconditions":{"uid":"%s"}}' "${1#*/}"; }
# An eviction honours the disruption budget, so the drain of a node cannot stop a second pod at the same moment.
evict() {
    reply=$(api "$pods/${1%/*}/eviction" \
        -d "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"${1%/*}\"},\"deleteOptions\":$(only "$1")}")
    if [ "$(field status)" = Success ]; then say "replacing ${1%/*}"; else say "cannot evict ${1%/*} yet: $(field message)"; fi
}
# Asks a ready pod whether it may stop, and sets $reason if not. Like the kubelet's probes, this sends no secret and checks no certificate.
may_stop() {
    # A smaller cell never has a replica to spare.
    [ "$replicas" -ge 3 ] || return 0
    reply=$(curl -s --max-time 120 --connect-timeout 5 --noproxy '*' --insecure -w ' %{http_code}' \
        "https://$1.$name-replicas:$PORT/health/may-stop?replica=${1##*-}")
    case ${reply##* } in
        # A pod of an earlier release does not know the question.
        200 | 401 | 404) return 0 ;;
        000) reason="it does not answer; a network policy must let this job reach port $PORT" ;;
        *) reason=$(field reason)$(field detail) ;;
    esac
    return 1
}
# The pod that has a problem may be the only one that can stop.
evict_a_spare() {
    reasons=
    for each in $outdated; do
        if may_stop "${each%/*}"; then
            evict "$each"
            return
        fi
        reasons="$reasons; ${each%/*} must not stop yet: $reason"
    done
    say "${reasons#; }"
}

# The update may be the repair of a cell without a majority, so its broken pods go at once. This is not repeated: a pod that fails
# later may be waiting for one that the update has broken.
replace_broken() {
    until look; do sleep 1; done
    for each in $broken; do
        say "replacing ${each%/*}, which is not ready"
        api "$pods/${each%/*}" -X DELETE -d "$(only "$each")" --fail -o /dev/null
    done
}
# The voters of a new cell wait for its observers, which may need this update to start.
replace_broken_observers() {
    name=${SETS##* }
    replace_broken
    name=${SETS%% *}
}

# The voters come first, so that no observer delays them.
for name in $SETS; do
    replace_broken
    changed=$(date +%s) stalled=0
    while true; do
        before=$said
        if ! look; then
            :
        elif [ -n "$broken" ] && [ "$down" = "${broken%/*}" ]; then
            evict "${broken# }"
        elif [ -n "$down" ]; then
            say "waiting for$down"
            if [ "$name" != "${SETS##* }" ] && [ "$available" = 0 ] && [ -z "$outdated" ]; then
                # Not at once, because during an outage the observers give the only answers.
                stalled=$((stalled + 1))
                [ "$stalled" != 60 ] || replace_broken_observers
            fi
        elif [ "$available" != "$replicas" ]; then
            say 'waiting until all pods have been ready for minReadySeconds'
        elif [ -n "$outdated" ]; then
            evict_a_spare
        else
            break
        fi
        [ "$said" = "$before" ] || changed=$(date +%s)
        # A far site that is down must not fail the update, whose rollback would restart the voters again.
        if [ "$name" != "${SETS%% *}" ] && [ $(($(date +%s) - changed)) -ge 120 ]; then
            say "the voters are up to date, but the observers are not: $said. Repeat the update when they run"
            exit 0
        fi
        sleep 1
    done
done
say 'all pods are up to date and ready'
