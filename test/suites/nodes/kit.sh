# What the files of behaviours/ say again and again. Fields are YAML in one line.

agnhost=registry.k8s.io/e2e-test-images/agnhost:2.53
sleeps='command: [sleep, "9999"]'

# pod NAME IMAGE CONTAINER-FIELDS [POD-FIELDS]: its label `app` is its name up to a dash
pod() {
  kubectl apply -f - <<END
apiVersion: v1
kind: Pod
metadata: {name: $1, labels: {app: ${1%%-*}}}
spec: {terminationGracePeriodSeconds: ${grace:-1}, containers: [{name: main, image: "$2", $3}], $4}
END
}

# job NAME SCRIPT JOB-FIELDS: of three indexes; the script has its own in $I
job() {
  kubectl apply -f - <<END
apiVersion: batch/v1
kind: Job
metadata: {name: $1}
spec: {completions: 3, parallelism: 3, completionMode: Indexed, template: {spec: {
    restartPolicy: ${restart:-Never}, terminationGracePeriodSeconds: 1, volumes: [{name: v, emptyDir: {}}],
    containers: [{name: main, image: busybox, volumeMounts: [{name: v, mountPath: /v}], command: [sh, -c, 'I=\$JOB_COMPLETION_INDEX; $2']}]}}, $3}
END
}

ready() { kubectl wait --for=condition=Ready --timeout=200s pod "$@"; }
inside() { kubectl exec "$1" -c main -- sh -c "$2"; echo; }
field() { kubectl get "$1" -o "jsonpath=$2"; echo; }
