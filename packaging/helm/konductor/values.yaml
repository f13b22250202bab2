# These comments become docs/reference/settings.md: run packaging/docs/reference after a change.

# The registry of the images, with a path if yours has one. If it is empty, the chart uses `global.imageRegistry`, or else `image.defaultRegistry`.
registry: ""

global:
  # The registry that a parent chart sets for all its dependencies. It does not change `plugins` and `extraContainers`.
  imageRegistry: ""
  # The Secrets for that registry, unless you set `imagePullSecrets`.
  imagePullSecrets: []

# Konductor's image. Quote a `tag` that is a number. If you set `digest` to `sha256:…`, nodes ignore the tag.
image:
  defaultRegistry: konductor.io
  name: konductor
  tag: dev
  digest: ""
  pullPolicy: IfNotPresent

# The Secrets for a private registry, as `[{name: SECRET}]`.
imagePullSecrets: []

crds:
  # Set it to false if the cluster gets the CRDs in another way, for example from the chart konductor-crds.
  enabled: true
  # `helm uninstall` keeps the CRDs, all of Konductor's objects and the users' roles, so running work continues.
  keep: true
  # Labels for the CRDs, which do not get `commonLabels`.
  commonLabels: {}

# Labels for all other objects and for all Pods. No selector uses them, and they replace no label of the chart.
commonLabels: {}

# Whether the [guards](docs/operate.md#guards) `refuse` a request for the claim of another Pod or user, only `warn`, or are `off`.
# If workloads already use Konductor, begin with `warn`.
guards: refuse

# kubectl [warns](docs/configure.md#turn-off-hints) of a misspelled or misplaced label, annotation or scheduling gate.
hints: true

# The number of replicas of each program. One replica is active, and the others are ready to take over.
replicas: 2

# The RoleBinding `konductor-elections` lets all authenticated users see whether an operator is active. Konductor works without it.
# GKE can refuse it with `denied by rbac-binding-limitation`. Then set this value to false, or without Helm, leave out that RoleBinding.
readableElections: true

# A node drain evicts only one ready replica at a time. With a single replica, the chart creates no budget.
podDisruptionBudget: true

metrics:
  # The Pods get the annotations by which Prometheus finds them.
  annotations: true
  # How many objects of each kind the metrics name. `auto` means 1000 if `podMonitor`, `alerts` or `dashboard` is enabled, and otherwise 0.
  objects: auto
  # A PodMonitor for the Prometheus Operator. `endpoint` overrides fields of its endpoint, such as `interval`, `scheme` and `tlsConfig`.
  podMonitor:
    enabled: false
    labels: {}
    endpoint: {}
  # A PrometheusRule with Konductor's alerts.
  alerts:
    enabled: false
    labels: {}
  # A ConfigMap with the Grafana dashboard, and with the label `grafana_dashboard: "1"` for Grafana's sidecar.
  dashboard:
    enabled: false
    labels: {}

# Runs [`konductor jobs`](docs/jobs.md), the controller for Jobs.
jobs: false

# With `jobs`, a Job that holds a claim [fails](docs/jobs.md#fail-a-job-that-never-starts) if no container has started after this time, such as `30m`.
pendingTimeout: ""

# With `jobs`, these types also wait. Choose from `taskrun`, `pipelinerun`, `workflow`, `sparkapplication`, `trainjob`, `pytorchjob` and `mpijob`.
workloads: []

# With `jobs`, [your own types](docs/frameworks/own-types.md), as `--set-file workloadTypes=FILE` gives them.
# `helm get notes` shows the command that applies their roles and policies.
workloadTypes: ""

# Set it to true to run [`konductor pods`](docs/pods.md), the controller for Pods, or write its settings instead.
# `label` and [`rules`](docs/impose.md) need Kubernetes 1.36.
#   enabled: true # false turns the controller off
#   laterGates: [example.com/quota] # scheduling gates that other controllers remove only after Konductor's
#   label: true # the Pod label konductor.io/pod-gate becomes a scheduling gate
#   rules:
#   - name: backups
#     selector: {matchLabels: {app.kubernetes.io/created-by: volsync}} # of Pods
#     for: semaphore/platform/backups
#     namespaceSelector: {matchLabels: {stage: production}} # this and the following fields are optional
#     keyFrom: namespace # or label:KEY
#     until: Ready # release when the Pod is ready
#     readyTimeout: 10m # with `until`: release anyway after this time
#     services: true # without `until`: also limit Pods with restartPolicy Always
pods: {}

# The version of MutatingAdmissionPolicy, `v1` or `v1beta1`. If it is empty, Helm asks the cluster.
# `helm template` asks no cluster, so set `v1` for Kubernetes 1.36 and later. Otherwise you get no policies that set `suspend`.
admissionVersion: ""

# [More plugins](docs/using-plugins.md) for all three programs.
# For OpenShift, give `helm template` the flag `--api-versions security.openshift.io/v1`, so that the chart sets no user ID.
#   - image: registry.example.com/lantern:1.0.0 # it needs no shell and no other program
#     file: /lantern.so # the plugin's path in that image
#     manifests: "" # the output of `konductor manifests --plugin NAME`, by --set-file. Or apply it with kubectl
#     replaces: false # true: it replaces a plugin in Konductor's image
#     runAsUser: 65532 # who copies the file. null, the default on OpenShift and with podSecurityContext.runAsUser: the Pod's or image's user
plugins: []

observe:
  # Gates may also wait for Deployments and other workloads, Pods, Services and PVCs. Every user who may create a Gate can then find out their fields.
  workloads: false
  # The same for types without a namespace, each as `PLURAL` or `PLURAL.GROUP`.
  clusterTypes: []

# Gives Konductor its own [priority levels](docs/operate.md#load-on-the-api-server) on a busy API server.
# Without Helm, apply `manifests/deploy/flow-control.yaml`.
flowControl: false

networkPolicy:
  # Adds [a NetworkPolicy](docs/configure.md#add-a-networkpolicy) that lets Konductor's Pods serve metrics,
  # and connect only to the API server and to DNS (ports 53 and 5353).
  enabled: false
  # The peers that may read the metrics, as the `from` of a NetworkPolicy. An empty list allows every peer.
  metricsFrom: []
  # The only port that is open to those peers. Change it if one of the `extraContainers` serves the metrics.
  metricsPort: 9472
  # The ports of `kubectl get endpointslice kubernetes -n default`. Port 443 is always open. If Helm can ask the cluster, it adds the ports itself.
  apiServerPorts: [6443]
  # The addresses of those endpoints and of the Service `kubernetes`. An empty list allows any address.
  # Leave it empty if the addresses can change, or if you use Cilium.
  apiServerCIDRs: []

# More flags for all three programs.
args: []

# More containers beside each of the three programs, such as a proxy that serves the metrics with TLS.
extraContainers: []

# The resources of each program. 10,000 claims need less than 100 MB. This value and the following values also apply to the Pod of `helm test`.
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

# The [PriorityClass](docs/configure.md#set-a-priorityclassname) of the Pods, which must exist.
priorityClassName: ""

# Adds to `{runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}`. The value null removes a field.
podSecurityContext: {}

# More variables and mounts for Konductor's own containers, and more volumes for the Pods.
extraEnv: []
extraVolumeMounts: []
extraVolumes: []

# The metadata and the placement of the Pods.
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
