#!/bin/sh
echo "wrote the report of tick $LOCKSERVICE_TICK"
