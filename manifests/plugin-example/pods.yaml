apiVersion: apps/v1
kind: Deployment
metadata: {name: any}
spec:
  template:
    spec:
      initContainers:
      # The plugin's image may have no program, not even cp. So Konductor's own program runs there.
      - name: stage-lantern
        image: konductor.io/konductor:dev
        command: [konductor, stage, self, /mnt/konductor/stage]
        volumeMounts: [{name: stage, mountPath: /mnt/konductor/stage}]
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      - name: copy-lantern
        image: registry.example.com/lantern:1.0.0
        command: [/mnt/konductor/stage/ld.so, --library-path, /mnt/konductor/stage, /mnt/konductor/stage/konductor, stage, copy]
        args: [/lantern.so, /mnt/konductor/plugins/lantern.so]
        volumeMounts:
        - {name: stage, mountPath: /mnt/konductor/stage, readOnly: true}
        - {name: plugins, mountPath: /mnt/konductor/plugins}
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext:
          runAsUser: 65532 # for an image that names no user of its own. On OpenShift leave this line out
          readOnlyRootFilesystem: true
          allowPrivilegeEscalation: false
          capabilities: {drop: [ALL]}
      # If the plugin is refused, the rollout stops here, and the former Pods stay.
      - name: check-lantern
        image: konductor.io/konductor:dev
        command: [konductor, stage, check, --trust-plugin-dir=/mnt/konductor/plugins]
        volumeMounts: [{name: plugins, mountPath: /mnt/konductor/plugins, readOnly: true}]
        terminationMessagePolicy: FallbackToLogsOnError
        securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      containers:
      - name: konductor
        volumeMounts: [{name: plugins, mountPath: /mnt/konductor/plugins, readOnly: true}]
      volumes:
      - {name: stage, emptyDir: {}}
      - {name: plugins, emptyDir: {}}
