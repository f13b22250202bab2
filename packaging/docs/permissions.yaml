# The sentences of docs/reference/permissions.md. packaging/docs/permissions adds the tables from the manifests.

introduction: |
  This page lists what each of Konductor's programs may do in a cluster, and which requests its admission policies see. The tables are generated from the manifests.
  The [security policy](../../SECURITY.md) says which users and programs Konductor trusts.

  - The default installation has the operator and [policies for Konductor's own objects](#policies-that-see-only-konductors-objects). It also has the [hints](#hints), which only warn, and [one policy](#the-policy-that-refuses-a-workload-that-would-ignore-its-limit) that can refuse a workload with a label or annotation of Konductor. It refuses or changes no other request for an object that is not Konductor's.
  - The controllers `konductor jobs` and `konductor pods` bring their own roles and policies. Settings such as `jobs=true` on this page are Helm values, and [Settings](settings.md) has the equivalents for kustomize and `make manifests`.
  - Konductor has no webhook. The API server evaluates each policy itself, so no request waits for a Pod of Konductor.
  - No role allows reading Secrets or ConfigMaps, or running a command in a Pod. All three programs can read Pods, so they can see the values of `env` that are written in a Pod's spec.

  In the tables, "Konductor's" marks resources in the API group `sync.konductor.io`. "Only" after a resource limits the permission to the objects with these names (`resourceNames`).
  The verb `act-for-others` is not a verb of Kubernetes. Konductor's policies check for it before they let a user [change the claims of other Pods and users](../operate.md#act-for-other-pods-and-users).

  Third-party plugins and [workload types of your own](../frameworks/own-types.md) bring more roles and policies. `konductor manifests` prints them before you apply them.

# What installs a file that is not part of manifests/kustomization.yaml. The keys are regular expressions.
settings:
  manifests/observe-workloads/binding.yaml: with `observe.workloads=true`
  manifests/jobs/(role|deployment).yaml: with `jobs=true`
  manifests/jobs/workloads/\w+/role.yaml: for each type in `workloads`
  manifests/jobs/suspension/policies.yaml: with `jobs=true`, from Kubernetes 1.36 on
  manifests/pods/role.yaml: with `pods=true`
  manifests/pods/label/policies.yaml: with `pods.label=true`
  packaging/helm/konductor/files/rules/.*: for each rule in `pods.rules`

# By the names of the subjects in the bindings.
subjects:
  konductor:
    title: The operator
    text: |
      The operator runs as the service account `konductor`. Outside of Konductor's API group it writes only Events, and the Kubernetes Lease of its leader election.
      A [Gate](../kinds/gate.md) object can wait only for types that the operator may read. You can [let the operator read more types](../operate.md#let-the-operator-read-more-types), for example with the Helm value `observe.clusterTypes`.

      The operator needs its other permissions for these reasons:

      - It reads Pods to notice that the holder of a claim has terminated, and reads a Node to find out whether a holder's node may be lost.
      - It reads Jobs to count the participants of a Barrier, and for Gates that wait for a Job.
      - It reads namespaces to check which namespaces may use a shared limit, and whether a namespace is being deleted.
      - It reads CRDs, three roles and the admission policies to warn you if a part of the installation is missing or too old.
      - It stores the [history](../inspect.md#history) in HistoryChunk objects in its own namespace.
      - It lists all types of Konductor's API group and patches their status, so that it can mark the objects whose plugin has been removed.
  konductor-jobs:
    title: konductor jobs
    text: |
      This optional program runs as the service account `konductor-jobs`. It patches Jobs and JobSets to start and annotate them, and it patches the status of a Job to make the Job fail.
      The Helm value `workloads` turns on further types, such as Argo's Workflows. The account gets the permissions of the second table only for the types that you list there.
      RBAC cannot limit a permission to single fields, and no admission policy confines this account. So the account could change any mutable field of any workload of these types.
  konductor-pods:
    title: konductor pods
    text: |
      This optional program runs as the service account `konductor-pods`. The policy `konductor-pods` [confines its permission to patch Pods](#the-policy-that-confines-konductor-pods).

      The last row of the table is a setting for that policy, because no resource `pod-annotations` exists. When a Pod gets an item of a [Pool](../kinds/pool.md), the controller writes the item into the Pod's annotation `sync.konductor.io/item`.
      The policy allows such an annotation only if the account has the verb `write` on `pod-annotations` with the annotation's name, here `item`.
  system:authenticated:
    title: All authenticated users
    text: |
      Every user may read the Kubernetes Leases with which the three programs elect their leaders. `kondctl` reads these Leases to tell you when a workload waits because no operator is running. You can [leave the binding out](../troubleshooting.md#denied-by-rbac-binding-limitation).

users: |
  `kondctl` and the SDKs have no account of their own. They have the permissions of the user or Pod that runs them, and [each command needs only some](kondctl.md#permissions).
  The operator's reference has [the other roles that you can bind](../operate.md#roles).

roles:
  konductor-user: "You bind the ClusterRole `konductor-user` to workloads, in the namespaces that you choose:"
  view: "The default installation adds these permissions to Kubernetes' own roles `view`, `edit` and `admin`:"
  edit: "It also adds these permissions to `edit` and `admin`:"

policies introduction: |
  The policies in this section see objects that are not Konductor's, such as Jobs and Pods.
  The column *matches* lists the requests for which the API server evaluates a policy. A policy lets most of these requests pass unchanged, and the text below each table says on which requests it acts.
  `failurePolicy` applies only if the API server cannot evaluate the policy: `Fail` then refuses the request, and `Ignore` lets it pass. It has nothing to do with whether Konductor runs.

  "While Konductor is down" means that the three programs do not run, but that their roles and policies are still installed. [Uninstall](../operate/uninstall.md) shows how to remove the policies too.
  A *label of Konductor* is a label that makes a workload wait, such as `sync.konductor.io/semaphore`. The policies treat every label with the prefix `sync.konductor.io/` as such a label, except `sync.konductor.io/run-uid` and `sync.konductor.io/guards`, which have other purposes.

# Each policy that sees objects outside of sync.konductor.io matches the `names` of exactly one description.
# `reviewed` is a digest of the expressions that the description was checked against. Policies that only warn need none.
policies:
- title: Hints
  names: konductor-(job|pod|template)-hints
  effects: [warns]
  does: |
    These policies make `kubectl` warn of a misspelled or misplaced label, annotation or scheduling gate of Konductor. You can [turn them off](../configure.md#turn-off-hints).
  refuses: Nothing.
  down: The policies warn as before. They can see which of Konductor's programs are installed, but not whether these programs run, so they do not warn about the outage.

- title: The policy that refuses a workload that would ignore its limit
  names: konductor-job-checks
  effects: [refuses]
  reviewed: "9ada3527816d"
  does: |
    This policy checks workloads and CronJobs that have a label or annotation of Konductor, even if `konductor jobs` is not installed.
    It skips objects that a controller owns, that Velero restores, or that MultiKueue copies, so an existing CronJob continues to create its Jobs.
  refuses: |
    It refuses to create the following objects. It refuses an update only if the update adds such a mistake to a CronJob, or an invalid annotation to a Job.

    - A workload with a label of Konductor that is not suspended, or that Kueue would start without waiting for Konductor.
    - A workload that has the annotation `sync.konductor.io/for` or `sync.konductor.io/after`, or a label written as an annotation, but no label or scheduling gate of Konductor.
    - A CronJob that has such a label or annotation in its own metadata instead of in its Job template.
    - A Job or CronJob that has such a label or annotation only in a Pod template without a scheduling gate of Konductor.
    - A workload with a label of Konductor and an invalid annotation, such as `sync.konductor.io/timeout: 30min`.
    - A workload with a label of Konductor and the annotation `sync.konductor.io/on-close`, if the workload is no Job or CronJob, has Kueue's label, or has a timeout of `0s`.
  down: It refuses the same requests.

- title: Policies that keep a workload from starting too early
  names: konductor-jobs(-(?!suspend-|keep-)\w+\..+)?
  effects: [refuses]
  reviewed: "4c8bbd786888"
  does: |
    A workload with a label of Konductor must stay suspended until `konductor jobs` starts it, or it would run without its lock. These policies enforce that for such workloads, and for CronJobs whose Job template has such a label.
    The policies let all other workloads pass, and also workloads that are being deleted.
  refuses: |
    They refuse these requests for a workload with such a label. The operator's reference says [what to do in each case](../troubleshooting.md#a-change-to-a-job-is-refused).

    - Creating the workload so that it would start at once, for example without `spec.suspend: true`.
    - Creating the workload with an invalid number in the annotation `sync.konductor.io/count` or `sync.konductor.io/permits`. For a type of your own, the policies check the other annotations too.
    - Starting the workload while it waits.
    - Suspending the workload while it runs, if that would kill its Pods. To suspend it on purpose, set the annotation `sync.konductor.io/stop` in the same request.
    - Raising the number of Pods of a running workload that has requested one permit for each Pod (`sync.konductor.io/permits: pods`, or the same value in `count`). The additional Pods would have no permit.

    A workload that [Kueue manages](../frameworks/kueue.md) waits in another way. Kueue does not admit it while the annotation `kueue.x-k8s.io/admission-gated-by` lists `sync.konductor.io/jobs`, and Konductor removes that entry when the workload's claims are granted.
    For such a workload, the policies refuse to remove the entry while the workload waits, and to add the entry again after Konductor has removed it.
  down: |
    They refuse the same requests. You can create a suspended workload with the label, but it does not start until `konductor jobs` and the operator are back.
    To start the workload without its lock, remove the label in the same request that resumes the workload. Workloads without the label are not affected.

- title: Policies that suspend a new workload
  names: konductor-jobs-(suspend|cron|suspend-.+)
  effects: [changes]
  reviewed: "de819c01a6b9"
  does: |
    These policies [suspend a new workload](../jobs.md#let-a-policy-set-suspend) that has a label of Konductor, so that you do not have to write `suspend: true` yourself. They skip workloads that Kueue manages.
    A CronJob is not suspended. It only gets the annotation `sync.konductor.io/suspends-jobs`, which tells the policies of the previous section that its Jobs will be suspended.

    With `jobs=true`, Helm installs the policies for Jobs, CronJobs and JobSets. Helm installs the policy of any other type in the table only if you also list that type in `workloads`. The same applies to the table of the next section.
    The kustomize component `jobs/suspension` installs the policies of all types, but a policy does nothing until you turn on its type.
  refuses: Nothing, unless the API server cannot evaluate the policy.
  down: The policies still suspend each such workload, and the workload does not start until `konductor jobs` and the operator are back.

- title: Policies that keep a started workload running
  names: konductor-jobs-keep(-.+)?
  effects: [changes]
  reviewed: "5468d002ffaa"
  does: |
    Suppose that Konductor has started a Job, and that a GitOps tool then applies the Job's manifest again, with `suspend: true`. These policies undo the suspension in that request, so the Job keeps running. To suspend a workload on purpose, set the annotation `sync.konductor.io/stop`.
    For a Job, the policies also keep `podReplacementPolicy: Failed`, which Konductor sets so that [a Pod and its replacement never share a permit](../jobs.md#an-evicted-pod).
    The policies act only on workloads with the annotation `sync.konductor.io/started`, which Konductor writes when it starts a workload.
  refuses: Nothing, unless the API server cannot evaluate the policy.
  down: They act as before, so started workloads continue to run.

- title: The policy that confines konductor pods
  names: konductor-pods
  effects: [refuses]
  reviewed: "79ea76f00946"
  does: |
    To remove a scheduling gate, `konductor pods` needs the permission to patch Pods, which would also allow it to change a Pod's image. This policy narrows that permission.
    The policy acts only on requests of the service account `konductor-pods`, and lets the requests of all other users pass.
  refuses: It refuses each change by that account, except [removing Konductor's scheduling gates and writing a few annotations](../../SECURITY.md#what-konductor-pods-may-change).
  down: |
    The account sends no requests, so the policy refuses nothing. A Pod with a scheduling gate of Konductor stays gated until the programs are back, or until you [remove the gate](../pods.md).

- title: The policy that protects the terms of a rule
  names: konductor-pods-terms
  effects: [refuses]
  reviewed: "5a986511cff2"
  does: |
    An administrator can write a [*rule*](#rules-that-impose-a-limit-on-pods) that makes the Pods of other teams wait, for example for a Semaphore. The rule gives each Pod a scheduling gate and an annotation, which are both named `imposed.sync.konductor.io/RULE`.
    The annotation contains the rule's *terms*, which say what the Pod waits for. This policy keeps the Pod's owner from changing the terms, and acts only on Pods that still have such a gate.
  refuses: The policy refuses a change of that annotation. It does not refuse removing the gate, or deleting the Pod.
  down: It refuses the same requests.

- title: Policies that turn a Pod's label into a scheduling gate
  names: konductor-pod-label
  effects: [changes, warns]
  reviewed: "9db4403fe434"
  does: |
    Some tools let you set the labels of their Pods, but not their scheduling gates. If a new Pod has the label `konductor.io/pod-gate`, the mutating policy (the first row) [adds the scheduling gate that the label names](../impose.md#let-a-label-be-enough). It skips Pods with `nodeName`, and the namespace in which `konductor pods` runs.
    The validating policy of the same name warns if a Pod with the label got no gate. Both policies do nothing once the ClusterRole `konductor-pods` is deleted, so they do not block Pods after you have uninstalled the controller.
  refuses: Nothing, unless the API server cannot evaluate the mutating policy. A Pod with a malformed label is created, with a gate that never opens.
  down: Each new Pod with the label still gets its gate, and does not start until `konductor pods` and the operator are back. Pods without the label are not affected.

- title: Rules that impose a limit on Pods
  names: konductor-imposed-rule-name
  effects: [changes, warns]
  reviewed: "a67945ecb2a7"
  does: |
    A [rule](../impose.md) makes Pods wait for a Semaphore or another object, without a change of their manifests. An administrator writes each rule, with a selector for Pods and optionally a selector for namespaces.
    Each rule is installed as two policies, in whose names `RULE` stands for the rule's name. The mutating policy (the first row) adds a scheduling gate and an annotation to the selected Pods, [with some exceptions](../impose.md#what-a-rule-does-not-do).
    The validating policy of the same name warns if a selected Pod got no gate. Both policies do nothing once the ClusterRole `konductor-pods` is deleted.
  refuses: Nothing, unless the API server cannot evaluate the mutating policy.
  down: |
    Each selected Pod is still created with the gate, and does not start, although its author never asked for Konductor. Running Pods continue. A rule skips Konductor's own namespace, so it does not keep Konductor from starting again.
    In an emergency, delete the rule, and remove the gates from the Pods that already wait.

own policies introduction: |
  These policies match only the API group `sync.konductor.io`, and the default installation has all of them. A name with `PLUGIN` stands for one policy for each plugin that needs it, such as `semaphore`.
  The operator's reference says [exactly which requests the policies refuse](../operate.md#guards).

own policies:
- names: konductor-(claims|names|users|status)
  does: These policies are called the [guards](../operate.md#guards). They keep a Pod or user from creating, changing or deleting the claim of another Pod or user, and they let only the operator write a `status`. With `guards=warn` they only warn.
  down: They refuse the same requests.
- names: konductor-kept-claims
  does: "A claim with `lifetime: UntilReleased` never expires, so it is meant for controllers. The policy refuses to create, change or delete such a claim, unless the user has the verb `act-for-others`, or is the operator or a cluster administrator. Only the same users may add or change the annotation `sync.konductor.io/waiting-since`, which moves a claim ahead in its queue. For a primitive of another namespace, they need the verb in all namespaces."
  down: It refuses the same requests.
- names: konductor-held-claims\.\w+
  does: It [keeps the garbage collector from deleting a claim](../internals/design.md#the-garbage-collector-and-held-claims) that a terminating Pod still holds. Otherwise the next holder could start while that Pod still works.
  down: The held claims of deleted Pods stay until the operator is back. You can still delete their namespace.
- names: konductor-(keys|waiters)\.\w+
  does: The first policy warns if you delete an object that workloads are waiting for, or the claim of a running workload. The second policy warns if a claim's [key](../how-it-works.md#keys) is probably a mistake, such as an unexpanded variable. They refuse nothing.
  down: They still warn. The warning about a deletion may be out of date, because it is based on the `status` that the operator wrote last.
