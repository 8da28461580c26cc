// Scripts without pauses that work on a real cluster, because its controllers are faster than kubectl starts.

import { expect } from '@playwright/test';
import { openPage } from './drydock.ts';
import { test } from './fixtures.ts';
import { hollowNodes } from './options.ts';

test.use(hollowNodes);
test.setTimeout(600_000);

const script = (name: string) => `exec 2>&1
openssl genrsa -out user.key 2048; openssl req -new -key user.key -subj /CN=${name} -out user.csr
kubectl apply -f - <<EOF
apiVersion: certificates.k8s.io/v1
kind: CertificateSigningRequest
metadata: {name: ${name}}
spec: {request: $(base64 -w0 < user.csr), signerName: kubernetes.io/kube-apiserver-client, usages: [client auth]}
EOF
kubectl certificate approve ${name}
kubectl get csr ${name} -o jsonpath='{.status.certificate}' | base64 -d > user.crt
kubectl config set-credentials ${name} --client-key=user.key --client-certificate=user.crt --embed-certs
kubectl create namespace ${name}
kubectl -n ${name} run web --image=nginx
kubectl --user ${name} -n ${name} get pods
kubectl -n ${name} create rolebinding view --clusterrole=view --user=${name}
kubectl --user ${name} -n ${name} get pods -o name`;

test('the RBAC exercise gives a new user their own identity, every time', async ({ page }) => {
  await openPage(page);
  for (const name of ['dev', 'ops', 'qa']) {
    const { stdout } = await page.evaluate((text) => window.drydock.shell(`(${text})`), script(name));
    expect(stdout).toContain(`User "${name}" cannot list resource "pods"`);
    expect(stdout).toMatch(/\npod\/web\n$/);
  }
});
