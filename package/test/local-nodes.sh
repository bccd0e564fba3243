#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# up | kill N | restart N: runs the nodes n0 to n2 of ./trijet on 127.0.0.1 to 127.0.0.3, with the default ports.
# `tutorial` copies this script to a test machine, and the nodes end with that machine.
set -euo pipefail

host() { echo "127.0.0.$(($1 + 1))"; }

# The time-outs are long because all nodes share the processors.
format() {
  printf '%s\n' mode=raft "node=n$1" "data=$PWD/n$1" members=n0@127.0.0.1:10912,n1@127.0.0.2:10912,n2@127.0.0.3:10912 \
    "broker-listen=$(host "$1"):10911" "namesrv-listen=$(host "$1"):9876" "grpc-listen=$(host "$1"):8081" \
    "http-listen=$(host "$1"):8071" heartbeat=500ms election-timeout-min=5s election-timeout-max=8s >"n$1.conf"
  ./trijet format -c "n$1.conf"
}

start() {
  TRIJET_NODE_HEAP=256m ./trijet server -c "n$1.conf" >>"n$1.log" 2>&1 &
  echo $! >"n$1.pid"
}

await_ready() {
  curl -fs --retry 200 --retry-delay 1 --retry-connrefused "http://$(host "$1"):8071/health/ready" || { cat "n$1.log" && exit 1; }
}

case $1 in
  up)
    for node in 0 1 2; do
      format $node
      start $node
    done
    for node in 0 1 2; do await_ready $node; done
    # The tutorial waits for this word, which the lab prints when it is ready.
    echo Ctrl-C
    wait
    ;;
  kill) kill -KILL "$(<"n$2.pid")" ;;
  restart) start "$2" && await_ready "$2" ;;
esac
