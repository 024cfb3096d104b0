# Replace IMAGE by an image with Node, a C compiler and your built project in /app, NAME by your system, and CLAIM by a volume
# claim that all nodes of the Kubernetes cluster can write (ReadWriteMany). If the image has no .git, set ASSAY_COMMIT in it.
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
# If it comes from a git URL, build the image with `npm ci --allow-git=all`, which npm 12 requires.
#
# The volume keeps the bugs in bugs/, and each night in a folder of its own, with a copy of them, index.html and archives/.
# Start a night with `kubectl create -f`, or make this the `jobTemplate` of a CronJob. Give it only images of the main branch.
# If a pod is killed, the job fails without a merge: run the `assay merge` below yourself.
apiVersion: batch/v1
kind: Job
metadata:
  generateName: assay-
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  # A part that failed is not started again, and the others go on. Needs Kubernetes 1.29 or newer.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: hunt
          image: IMAGE
          workingDir: /app
          # The simulator needs user namespaces, a /proc of its own and ptrace. Where pods may have `hostUsers: false`, it needs
          # no privileges: give `procMount: Unmasked`, and the type `Unconfined` for `seccompProfile` and `appArmorProfile`.
          securityContext:
            privileged: true
          # Equal requests and limits make the pod one of the last to be evicted. A run needs one core and 768 MiB.
          resources:
            requests: { cpu: '2', memory: 4Gi }
            limits: { cpu: '2', memory: 4Gi }
          env:
            # Node may count all cores of the machine.
            - name: CORES
              valueFrom: { resourceFieldRef: { resource: limits.cpu } }
            - name: JOB
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['batch.kubernetes.io/job-name']" } }
            - { name: VOLUME, value: /results }
            - { name: PARTS, value: '8' }
          command: [sh, -c]
          args:
            - |
              # Without Assay, `npx --no` exits with 1, which would pass for a verdict below.
              npx --no assay list >/dev/null || exit 255
              night=$VOLUME/$JOB part=$((JOB_COMPLETION_INDEX + 1)) seed=$(echo "$JOB" | cksum | cut -d ' ' -f 1)
              npx --no assay hunt NAME --backend sim --bugs "$VOLUME/bugs" --budget 30m --seed "$seed" --jobs "$CORES" --shard "$part/$PARTS" --results "$night/parts/$part"
              mkdir -p "$night/ended/$part"
              # The last part to end merges all, and its exit code is the verdict of the job.
              [ "$(ls "$night/ended" | wc -l)" -eq "$PARTS" ] && mkdir "$night/results" || exit 0
              [ -f "$VOLUME/bugs/nights.json" ] ||
                echo "$VOLUME/bugs has no earlier night. Unless this is the first, the folder was lost: restore a night's copy." >&2
              npx --no assay merge "$night/parts" --results "$night/results"
              verdict=$?
              cp -R "$VOLUME/bugs" "$night/bugs"
              npx --no assay serve --static --results "$night/results"
              npx --no assay replay "$VOLUME/bugs" --pack "$night/results/archives" --results "$night/replays"
              exit "$verdict"
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: CLAIM
