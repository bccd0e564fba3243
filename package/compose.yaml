# SPDX-License-Identifier: Apache-2.0
# Three nodes on one machine, to try out (docs/deploy.md, "Containers").
# Applications run in the same network, with mq1:9876;mq2:9876;mq3:9876, those of version 5 (gRPC) with
# mq1:8081;mq2:8081;mq3:8081 in Java. Other languages take one name (docs/clients.md): see compose.one-address.yaml.
name: trijet

x-node: &node
  image: trijet:0.4.0
  restart: on-failure
  stop_grace_period: 60s
  environment: &environment
    TRIJET_HTTP_LISTEN: 0.0.0.0:8071
  configs:
    - source: trijet
      target: /etc/trijet/trijet.conf
  secrets:
    - source: members
      target: /etc/trijet/secret
      uid: "10911"
      gid: "10911"
      mode: 0400

services:
  mq1:
    <<: *node
    environment: { <<: *environment, TRIJET_NODE: mq1, TRIJET_BROKER_HOST: mq1 }
    ports: ["127.0.0.1:8071:8071"]
    volumes: ["mq1:/var/lib/trijet"]
  mq2:
    <<: *node
    environment: { <<: *environment, TRIJET_NODE: mq2, TRIJET_BROKER_HOST: mq2 }
    volumes: ["mq2:/var/lib/trijet"]
  mq3:
    <<: *node
    environment: { <<: *environment, TRIJET_NODE: mq3, TRIJET_BROKER_HOST: mq3 }
    volumes: ["mq3:/var/lib/trijet"]
  # With --profile five these two join the running cluster.
  mq4:
    <<: *node
    profiles: [five]
    environment: { <<: *environment, TRIJET_NODE: mq4, TRIJET_BROKER_HOST: mq4, TRIJET_MEMBER_ADDRESS: "mq4:10912" }
    volumes: ["mq4:/var/lib/trijet"]
  mq5:
    <<: *node
    profiles: [five]
    environment: { <<: *environment, TRIJET_NODE: mq5, TRIJET_BROKER_HOST: mq5, TRIJET_MEMBER_ADDRESS: "mq5:10912" }
    volumes: ["mq5:/var/lib/trijet"]

configs:
  trijet:
    content: |
      mode = raft
      members = mq1@mq1:10912,mq2@mq2:10912,mq3@mq3:10912
      join = auto
      secret-file = /etc/trijet/secret
      broker-listen = 0.0.0.0:10911
      namesrv-listen = 0.0.0.0:9876
      grpc-listen = 0.0.0.0:8081

secrets:
  members:
    environment: TRIJET_SECRET # openssl rand -hex 32

volumes:
  mq1:
  mq2:
  mq3:
  mq4:
  mq5:
