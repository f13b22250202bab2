# Where the images come from: a registry, with a path if yours has one.
registry: konductor.io

image:
  name: konductor
  tag: dev # a text: for a number use `--set-string`, or quotes
  pullPolicy: IfNotPresent

# For a registry that asks for a password: [{name: SECRET}].
imagePullSecrets: []

crds:
  # false: the cluster gets the CRDs in another way, for example from the chart konductor-crds.
  enabled: true
  # `helm uninstall` keeps the CRDs, and with them every Semaphore and all other objects of Konductor.
  keep: true

# A claim that names a Pod or user is theirs alone. `refuse` refuses other requests, `warn` only warns, `off` installs no guards.
# If workloads already use Konductor, begin with `warn`.
guards: refuse

# One replica is active, the others are ready to take over.
replicas: 2

# All authenticated users may read the Leases of the leader elections, so that kondctl can say when no operator leads.
readableElections: true

# A node drain evicts one ready replica at a time. With one replica there is none: it would block every drain.
podDisruptionBudget: true

metrics:
  # Annotations by which Prometheus finds the Pods.
  annotations: true
  # A PodMonitor, for the Prometheus Operator. Its CRD must be installed.
  podMonitor:
    enabled: false
    # Labels by which your Prometheus selects PodMonitors.
    labels: {}

# Also runs `konductor jobs`, which starts suspended Jobs when they have what their labels ask for. It has as many replicas.
jobs: false

# With `jobs`: more types that wait like Jobs and JobSets. `konductor jobs` gets rights only for these.
# taskrun, pipelinerun, workflow, sparkapplication, trainjob, pytorchjob, mpijob
workloads: []

# With `jobs`: the text of a file with your own types, as `--set-file workloadTypes=FILE` gives it.
# Helm cannot generate their roles and policies. `helm get notes` shows the command that applies them.
workloadTypes: ""

# Also runs `konductor pods`, which opens the scheduling gates of Pods when they have what these gates ask for. It has as many replicas.
pods: false

# More plugins for the operator, `konductor jobs` and `konductor pods`. docs/using-plugins.md has all steps.
# - image: registry.example.com/lantern:1.0.0 # it needs no shell and no other program
#   file: /lantern.so # the plugin's path in that image
#   manifests: "" # the text of `konductor manifests --plugin NAME`, by --set-file. Or apply it with kubectl
#   replaces: false # true: it takes the place of a plugin in Konductor's image
#   runAsUser: 65532 # the user who copies the file. null: that of the image, or the one that OpenShift assigns
plugins: []

# What stored Gates may wait for, beside Jobs and Konductor's kinds. Whoever may create a Gate can find out their fields.
observe:
  # The types of the ClusterRole konductor-wait: Deployments and other workloads, Pods, Services and PVCs.
  workloads: false
  # Types without a namespace, each as PLURAL or PLURAL.GROUP: [nodes, customresourcedefinitions.apiextensions.k8s.io].
  clusterTypes: []

# Priority levels for the operator's requests, for a busy API server.
flowControl: false

# A NetworkPolicy for Konductor's Pods: metrics may come in; requests to the API server and to DNS may go out.
networkPolicy:
  enabled: false
  # Who may read the metrics, as the `from` of a NetworkPolicy. Empty: everybody.
  metricsFrom: []
  # The ports of `kubectl get endpointslice kubernetes -n default`. 443 is always open. If Helm can ask the cluster, it adds them itself.
  apiServerPorts: [6443]
  # The addresses of those endpoints, and that of the Service `kubernetes`. Empty: any address. Read docs/install.md first.
  apiServerCIDRs: []

# More flags for the operator: `konductor --help` lists them.
args: []

# 10,000 claims need less than 100 MB.
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 512Mi}

# The PriorityClass of the operator, `konductor jobs` and `konductor pods`. It must exist.
priorityClassName: ""

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
