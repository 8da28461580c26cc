// Resolves common image references against the built images.

import { expect, test } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { type ImageReference, imageRepository, parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import { fetchPublic, noImage } from '../machine/testing/image.ts';
import { BundledRegistry } from './bundled-registry.ts';
import { chooseImage, namesOf } from './catalogue.ts';

/** Image references, as the Tasks and Tutorials of the Kubernetes docs write them. */
const docsReferences = `nginx nginx:1.14.2 nginx:1.16.1 nginx:alpine nginx:stable busybox:1.28 busybox:1.37 docker.io/library/busybox debian ubuntu fedora alpine
  docker.io/library/bash:5 httpd:2.4 perl:5.34.0 python:3 redis:5.0.4 docker.io/redis:6.0.5 mysql:5.7 mysql:9 wordpress:6.2.1-apache vish/stress polinux/stress
  hashicorp/http-echo:1.0 radial/busyboxplus:curl bprashanth/nginxhttps:1.0 kicbase/echo-server:1.0 quay.io/crio/artifact:v2
  registry.k8s.io/busybox registry.k8s.io/busybox:1.27.2 k8s.gcr.io/busybox:1.24 gcr.io/google-containers/busybox registry.k8s.io/nginx:latest
  registry.k8s.io/nginx-slim:0.8 registry.k8s.io/nginx-slim:0.24 registry.k8s.io/pause registry.k8s.io/pause:2.0 registry.k8s.io/pause:3.10
  registry.k8s.io/test-webserver registry.k8s.io/goproxy:0.1 registry.k8s.io/liveness registry.k8s.io/etcd:3.5.1-0 registry.k8s.io/hpa-example
  registry.k8s.io/serve_hostname registry.k8s.io/echoserver:1.10 registry.k8s.io/redis:e2e registry.k8s.io/e2e-test-images/agnhost:2.39
  registry.k8s.io/e2e-test-images/jessie-dnsutils:1.3 gcr.io/google-samples/node-hello:1.0 gcr.io/google-samples/hello-go-gke:1.0
  gcr.io/google-samples/hello-frontend:1.0 gcr.io/google-samples/kubernetes-bootcamp:v1 docker.io/jocatalin/kubernetes-bootcamp:v2
  gcr.io/google_samples/gb-frontend:v3 gcr.io/google_samples/gb-redisslave:v1 us-docker.pkg.dev/google-samples/containers/gke/gb-frontend:v5
  us-docker.pkg.dev/google-samples/containers/gke/gb-redis-follower:v2 us-docker.pkg.dev/google-samples/containers/gke/hello-app:2.0`;

/** References used in courses. */
const courseReferences = `ubuntu:22.04 ubuntu:jammy ubuntu:18.04 centos:7 fedora:40 amazonlinux:2 debian:bookworm-slim alpine:3.19 node:18-alpine postgres:15 mariadb:10.6
  python:3.11-slim php:7.4-apache httpd:alpine memcached:1.6 curlimages/curl:8.5.0 bitnami/kubectl:1.29 nicolaka/netshoot:v0.13 luksa/kubia:v2 traefik/whoami:v1.10
  nginxdemos/hello:0.4-plain-text nginxdemos/hello:0.2-plain-text ubuntu:trusty ubuntu:rolling debian:sid-slim debian:bookworm-backports centos:centos7
  perl:5.34-slim-threaded node:lts-krypton mysql:innovation redis:5.0.5-32bit registry.k8s.io/redis:v1`;

skipIf(noImage).describe('the images that were built', () => {
  async function unknownOf(names: string[]): Promise<string[]> {
    const entries = await new BundledRegistry(fetchPublic).manifests();
    return names.filter((name) => {
      const parsed = parseImageReference(name) as ImageReference;
      return !chooseImage(entries, { ...parsed, repository: imageRepository(parsed) });
    });
  }

  test('resolve the references in the docs and in courses', async () => {
    expect(await unknownOf(`${docsReferences} ${courseReferences}`.split(/\s+/))).toEqual([]);
  });

  test('resolve every name in their recipes', async () => {
    const names = (await new BundledRegistry(fetchPublic).manifests()).flatMap(namesOf);
    expect(await unknownOf(names)).toEqual([]);
  });

  test('have no variant of another image, or of a version that does not exist', async () => {
    const never = ['nginx:testing', 'nginx:1.25-plain-text', 'redis:threaded', 'nginxdemos/hello:9.9-plain-text'];
    expect(await unknownOf(never)).toEqual(never);
  });

  test('do not accept the versions of another program', async () => {
    const never = ['debian:22.04', 'ubuntu:8', 'nginx:0.21', 'registry.k8s.io/nginx-slim:1.18'];
    expect(await unknownOf(never)).toEqual(never);
  });
});
