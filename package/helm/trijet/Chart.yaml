# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: trijet
description: A highly available message broker that Apache RocketMQ's clients and tools talk to
type: application
version: 0.4.0
appVersion: 0.4.0
kubeVersion: ">=1.21.0-0"
