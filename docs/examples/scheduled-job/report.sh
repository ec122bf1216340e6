#!/bin/sh
# A job with its own schedule. `lockctl elect` runs this on one host, and ends it before another host starts it.
while true; do
    echo "wrote the report with token $LOCKSERVICE_TOKEN"
    sleep 3
done
