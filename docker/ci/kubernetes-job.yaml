# Replace IMAGE by an image with Node and your project in /app, NAME by your system, and CLAIM by a volume claim that all
# nodes of the Kubernetes cluster can write (ReadWriteMany). Afterwards, in a pod with the same volume:
#   npx --no assay merge /results/part-*
# Assay must be a dependency of your project: `npx --no` never fetches a package of that name from the registry.
apiVersion: batch/v1
kind: Job
metadata:
  name: certify
spec:
  completionMode: Indexed
  completions: 8
  parallelism: 8
  # Only a failure of the harness fails a pod. A verdict does not: `assay merge` gives the one that counts.
  # A part that failed is not started again, and the others go on. Needs Kubernetes 1.29 or newer.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: certify
          image: IMAGE
          workingDir: /app
          command: [sh, -c]
          args:
            - |
              # Without Assay, `npx --no` exits with 1, which would pass for a verdict below.
              npx --no assay list >/dev/null || exit 255
              part=$((JOB_COMPLETION_INDEX + 1))
              npx --no assay certify NAME --backend sim --seed 7 --shard "$part/8" --results "/results/part-$part" || [ $? -le 2 ]
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: CLAIM
