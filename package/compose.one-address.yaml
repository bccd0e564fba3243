# SPDX-License-Identifier: Apache-2.0
# Beside compose.yaml: HAProxy gives its nodes one address (docs/deploy.md, "Containers").
# Applications on this machine use localhost:9876, those of version 5 (gRPC) localhost:8081. For applications in the
# containers' network set TRIJET_PUBLIC_HOST=balancer, and use that name.
x-behind-it: &behind-it
  environment:
    TRIJET_PUBLIC_HOST: ${TRIJET_PUBLIC_HOST:-localhost}

services:
  mq1: *behind-it
  mq2: *behind-it
  mq3: *behind-it
  mq4: *behind-it
  mq5: *behind-it
  balancer:
    image: haproxy:3.0
    restart: on-failure
    ports:
      - 127.0.0.1:9876:9876
      - 127.0.0.1:8081:8081
      - 127.0.0.1:10911:10911
      - 127.0.0.1:11011:11011
      - 127.0.0.1:11111:11111
      - 127.0.0.1:11211:11211
      - 127.0.0.1:11311:11311
    configs:
      - source: haproxy
        target: /usr/local/etc/haproxy/haproxy.cfg

configs:
  haproxy:
    content: |
      global
          maxconn 1000
      resolvers containers
          parse-resolv-conf
      # A server without a port is reached at the port that the client came to.
      listen trijet
          bind :9876,:8081,:10911,:11011,:11111,:11211,:11311
          mode tcp
          balance leastconn
          retries 3
          option redispatch 1
          timeout connect 500ms
          timeout client 1h
          timeout server 1h
          option httpchk GET /health/clients
          http-check disable-on-404
          default-server check port 8071 inter 500ms fastinter 100ms fall 3 rise 1 on-marked-down shutdown-sessions resolvers containers init-addr libc,none
          server mq1 mq1
          server mq2 mq2
          server mq3 mq3
          server mq4 mq4
          server mq5 mq5
