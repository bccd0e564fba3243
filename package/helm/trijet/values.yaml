# SPDX-License-Identifier: Apache-2.0
# The image that './trijet package --image' makes, in your registry.
image: trijet:0.2.0

# Nodes with which the cluster is formed: 3, or 5 if two may fail at once. Never changed afterwards.
initialNodes: 3
# Nodes that run. More than initialNodes join the cluster by themselves; before fewer run, take the last ones out with
# 'trijet node remove'.
nodes: 3

# The Service RELEASE-clients, which routes then name instead of the pods: clients need no new route after a failover.
oneAddress:
  enabled: false
  # LoadBalancer for clients outside of Kubernetes.
  type: ClusterIP
  # The name at which clients reach it. Empty: the Service's own.
  host: ""
  annotations: {}

# Lines of the nodes' configuration file (docs/configuration.md).
settings:
  retention: 72h

storage:
  size: 100Gi
  # Empty: the default class.
  className: ""

resources:
  requests: { cpu: "1", memory: 2Gi }
  limits: { memory: 2Gi }

# The Secret whose key 'secret' all nodes share. Empty: it has the release's name.
secretName: ""
