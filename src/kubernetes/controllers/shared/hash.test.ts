// Checks against hashes from real clusters: the Deployment in the Kubernetes docs and kubeadm's DNS server.

import { expect, test } from 'vitest';
import type { PodTemplateSpec } from '../../api/generated/types.ts';
import { parseStructs, printTemplate } from './go-printed.ts';
import { goStructs } from './go-structs.ts';
import { computeHash, fnv1a, hashRevisionData, safeEncode } from './hash.ts';
import { revisionData } from './revision-history.ts';

const container = {
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  imagePullPolicy: 'IfNotPresent',
};
const pod = {
  restartPolicy: 'Always',
  terminationGracePeriodSeconds: 30,
  securityContext: {},
  schedulerName: 'default-scheduler',
};
const nginx = (image: string) => ({
  metadata: { labels: { app: 'nginx' } },
  spec: {
    ...pod,
    dnsPolicy: 'ClusterFirst',
    containers: [
      { ...container, name: 'nginx', image, ports: [{ containerPort: 80, protocol: 'TCP' }], resources: {} },
    ],
  },
});
const probe = { successThreshold: 1, periodSeconds: 10 };
const dns = {
  metadata: { labels: { 'k8s-app': 'kube-dns' }, annotations: {} },
  spec: {
    ...pod,
    dnsPolicy: 'Default',
    priorityClassName: 'system-cluster-critical',
    serviceAccountName: 'coredns',
    serviceAccount: 'coredns',
    nodeSelector: { 'kubernetes.io/os': 'linux' },
    tolerations: [
      { key: 'CriticalAddonsOnly', operator: 'Exists' },
      { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' },
    ],
    affinity: {
      podAntiAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          {
            weight: 100,
            podAffinityTerm: {
              topologyKey: 'kubernetes.io/hostname',
              labelSelector: { matchExpressions: [{ key: 'k8s-app', operator: 'In', values: ['kube-dns'] }] },
            },
          },
        ],
      },
    },
    volumes: [
      {
        name: 'config-volume',
        configMap: { name: 'coredns', items: [{ key: 'Corefile', path: 'Corefile' }], defaultMode: 420 },
      },
    ],
    containers: [
      {
        ...container,
        name: 'coredns',
        image: 'registry.k8s.io/coredns/coredns:v1.12.0',
        args: ['-conf', '/etc/coredns/Corefile'],
        ports: [
          { name: 'dns', containerPort: 53, protocol: 'UDP' },
          { name: 'dns-tcp', containerPort: 53, protocol: 'TCP' },
          { name: 'metrics', containerPort: 9153, protocol: 'TCP' },
        ],
        resources: { limits: { memory: '170Mi' }, requests: { memory: '70Mi', cpu: '100m' } },
        volumeMounts: [{ name: 'config-volume', mountPath: '/etc/coredns', readOnly: true }],
        livenessProbe: {
          ...probe,
          httpGet: { path: '/health', port: 8080, scheme: 'HTTP' },
          initialDelaySeconds: 60,
          timeoutSeconds: 5,
          failureThreshold: 5,
        },
        readinessProbe: {
          ...probe,
          httpGet: { path: '/ready', port: 8181, scheme: 'HTTP' },
          timeoutSeconds: 1,
          failureThreshold: 3,
        },
        securityContext: {
          allowPrivilegeEscalation: false,
          readOnlyRootFilesystem: true,
          capabilities: { add: ['NET_BIND_SERVICE'], drop: ['ALL'] },
        },
      },
    ],
  },
};

test('template hashes match v1.33 when fields added since are excluded', () => {
  const later = / (HostnameOverride|SchedulingGroup|PodCertificate|RestartPolicyRules|FileKeyRef):\S+/g;
  const old = parseStructs(goStructs.replace(later, ''));
  const hash = (template: object) => safeEncode(String(fnv1a(new TextEncoder().encode(printTemplate(template, old)))));
  expect(hash(nginx('nginx:1.14.2'))).toBe('647677fc66');
  expect(hash(dns)).toBe('674b8bbfcf');
});

test('template hashes match v1.36', () => {
  expect(computeHash(nginx('nginx:1.14.2'))).toBe('6c5f67b5f7');
  expect(computeHash(nginx('nginx:1.16.1'))).toBe('66b9cb6d4d');
  expect(computeHash(nginx('nginx:1.14.2'), 1)).not.toBe('6c5f67b5f7');
});

test("the revision hash matches the docs' StatefulSet, from releases that wrote a null creationTimestamp", () => {
  const [web] = nginx('k8s.gcr.io/nginx-slim:0.8').spec.containers;
  const main = {
    ...web,
    ports: [{ containerPort: 80, name: 'web', protocol: 'TCP' }],
    volumeMounts: [{ name: 'www', mountPath: '/usr/share/nginx/html' }],
  };
  const template = {
    metadata: { creationTimestamp: null, labels: { app: 'nginx' } },
    spec: { ...pod, dnsPolicy: 'ClusterFirst', terminationGracePeriodSeconds: 10, containers: [main] },
  };
  expect(hashRevisionData(revisionData(template as unknown as PodTemplateSpec), 0)).toBe('6596ffb49b');
});
