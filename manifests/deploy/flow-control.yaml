# API Priority and Fairness for the operator, `konductor jobs` and `konductor pods`: other clients cannot delay their requests, nor be delayed by them.
# If their service accounts are not `konductor`, `konductor-jobs` and `konductor-pods` in the namespace `konductor-system`, change the subjects of both FlowSchemas.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata:
  name: konductor
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  type: Limited
  limited:
    nominalConcurrencyShares: 20
    lendablePercent: 50
    limitResponse:
      type: Queue
      queuing: {queues: 16, handSize: 4, queueLengthLimit: 50}
---
# Many grants at once must not delay the renewal of the leader's lock.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: konductor-election
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  matchingPrecedence: 250
  priorityLevelConfiguration: {name: leader-election}
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {namespace: konductor-system, name: konductor}
    - kind: ServiceAccount
      serviceAccount: {namespace: konductor-system, name: konductor-jobs}
    - kind: ServiceAccount
      serviceAccount: {namespace: konductor-system, name: konductor-pods}
    resourceRules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      verbs: ["*"]
      namespaces: ["*"]
---
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: konductor
  labels: {app.kubernetes.io/part-of: konductor}
spec:
  matchingPrecedence: 900
  distinguisherMethod: {type: ByNamespace}
  priorityLevelConfiguration: {name: konductor}
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {namespace: konductor-system, name: konductor}
    - kind: ServiceAccount
      serviceAccount: {namespace: konductor-system, name: konductor-jobs}
    - kind: ServiceAccount
      serviceAccount: {namespace: konductor-system, name: konductor-pods}
    resourceRules:
    - apiGroups: ["*"]
      resources: ["*"]
      verbs: ["*"]
      namespaces: ["*"]
      clusterScope: true
