// The course that `drydock init` writes.

const courseYaml = (id: string) => `# All fields are described in the manual, under "Your own course".
format: 1
# Students' progress is stored under this ID, so keep it once you have published.
id: ${id}
title: Introduction to Kubernetes
description: Deploy and scale an application on a cluster that runs in your browser.
sections:
  - title: Week 1
    lessons:
      - cluster-architecture # bundled: a lesson's ID follows #lesson/ in its URL
      - first-deployment
      - ./campus-web # your own: a folder with a lesson.md

# assignments: [replicaset]
# exams: [ckad]
# files: ./starter
# charts: [./charts/shop]
# manifests: [./cluster/storage.yaml]
# images:
#   acme/campus-web:1.0: ./images/campus-web
# imageMap:
#   acme/shop: nginx
# reportUrl: mailto:you@example.edu

# For a course of handouts without lessons, delete "sections" and set "files".
`;

const lesson = `---
title: Scaling the campus website
summary: Deploy a web server, then add replicas for enrolment day.
minutes: 5
after: [first-deployment]
---

## Deploy the website

[campus-web.yaml](campus-web.yaml#spec.replicas) describes a Deployment with one replica of a web server.

\`\`\`
kubectl apply -f campus-web.yaml
\`\`\`

- [ ] \`deployed\` Apply the manifest and wait for its pod.
  - check: Deployment/campus-web status.readyReplicas >= 1 | No replica of campus-web is ready yet.

## Add replicas

Enrolment opens tomorrow, and one pod will not handle the load.

### Predict: What happens to the first pod when you add replicas?

- (x) It keeps running.
- ( ) It is replaced.
  - feedback: A Deployment replaces its pods when the pod template changes. The replica count is outside the template.

> The pod template has not changed, so the ReplicaSet only creates the missing pods.

- [ ] \`scaled\` Scale \`campus-web\` to three replicas.
  - check: Deployment/campus-web spec.replicas = 3
  - check: Deployment/campus-web status.readyReplicas = 3 | Not all replicas are ready yet.
  - hint: Change \`replicas\` in the manifest and apply it again, or use \`kubectl scale\`.
`;

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: campus-web
spec:
  replicas: 1
  selector:
    matchLabels:
      app: campus-web
  template:
    metadata:
      labels:
        app: campus-web
    spec:
      containers:
        - name: web
          image: nginx
`;

const solution = `kubectl apply -f campus-web.yaml
wait deployed
kubectl scale deployment campus-web --replicas=3
wait scaled
`;

/** Texts by path. */
export const exampleCourse = (id: string): Record<string, string> => ({
  'course.yaml': courseYaml(id),
  'campus-web/lesson.md': lesson,
  'campus-web/files/campus-web.yaml': deployment,
  'campus-web/solution/steps.txt': solution,
});
