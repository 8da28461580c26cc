import { describe, expect, test } from 'vitest';
import { formatImageAdvice } from '../../kubernetes/api/node-messages.ts';
import { chooseImage, originalRepository, suggestAlternatives, versionInTag } from './catalogue.ts';

const entry = (name: string, version: string, tags: string, versions: string, names = '') => ({
  mediaType: '',
  size: 1,
  digest: `sha256:${name}-${version}`,
  annotations: {
    'org.opencontainers.image.base.name': name,
    'org.opencontainers.image.version': version,
    'dev.drydock.tags': `${version} ${version.split('.').slice(0, 2).join('.')}`,
    'dev.drydock.aliases': tags,
    'dev.drydock.names': names,
    'dev.drydock.versions': versions,
  },
});
const entries = [
  entry('docker.io/library/nginx', '1.26.3', 'latest 1.16.1 1.16', '1.7-1.31', 'docker.io/nginxinc/nginx'),
  entry('docker.io/library/nginx', '1.22.1', '1.14 1.14.2', '1.7-1.31'),
  entry('registry.k8s.io/nginx-slim', '0.21', '', '0.4-0.21'),
  entry('docker.io/library/debian', '13', 'latest trixie', '7-14', 'docker.io/library/ubuntu'),
  entry('docker.io/library/python', '3.13.5', 'latest', '2.7-2.7 3.3-3.14'),
  entry('docker.io/library/php', '8.4.1', 'latest cli', '5.3-8.5'),
  entry('docker.io/library/php', '8.4.2', 'apache', '5.3-8.5'),
  entry('gcr.io/google-samples/hello-app', '1.0', '', ''),
  entry('gcr.io/google-samples/hello-app', '2.0', 'latest', ''),
];
const choose = (repository: string, tag: string, digest = '') => {
  const choice = chooseImage(entries, { repository, tag, digest });
  return choice && [choice.descriptor.digest.slice('sha256:'.length).replace(/.*\//, ''), choice.insteadOf];
};
const hub = 'docker.io/library/';

describe('image reference resolution', () => {
  test.each([
    ['latest', 'nginx-1.26.3', undefined],
    ['1', 'nginx-1.26.3', undefined],
    ['alpine', 'nginx-1.26.3', undefined],
    ['stable-alpine-perl', 'nginx-1.26.3', undefined],
    ['1.26.3-alpine3.20-slim', 'nginx-1.26.3', undefined],
    ['1.22', 'nginx-1.22.1', undefined],
    ['1.22.1-bookworm', 'nginx-1.22.1', undefined],
    ['1.22.0', 'nginx-1.22.1', 'nginx 1.22.1'],
    ['1.7.9', 'nginx-1.22.1', 'nginx 1.22.1'],
    ['1.18-alpine', 'nginx-1.22.1', 'nginx 1.22.1'],
    ['1.14.2-perl', 'nginx-1.22.1', 'nginx 1.22.1'],
    ['1.16.1', 'nginx-1.26.3', 'nginx 1.26.3'],
    ['1.24.0', 'nginx-1.26.3', 'nginx 1.26.3'],
    ['1.31.1', 'nginx-1.26.3', 'nginx 1.26.3'],
  ])('nginx:%s runs %s', (tag, build, insteadOf) => {
    expect(choose(`${hub}nginx`, tag)).toEqual([build, insteadOf]);
  });

  test.each(['1.161', '1.99', '2.0', '999', 'doesnotexist', 'broken', 'v1-typo', '1.27-windowsservercore', '0.21'])(
    'nginx:%s never existed',
    (tag) => {
      expect(choose(`${hub}nginx`, tag)).toBeUndefined();
    },
  );

  test.each([
    ['7.4-apache', 'php-8.4.2'],
    ['8-cli-alpine', 'php-8.4.1'],
  ])('php:%s selects the matching variant', (tag, build) => {
    expect(choose(`${hub}php`, tag)?.[0]).toBe(build);
  });

  test('images with a fixed list of tags have no others', () => {
    expect(choose('us-docker.pkg.dev/google-samples/containers/gke/hello-app', '1.0')).toEqual([
      'hello-app-1.0',
      undefined,
    ]);
    expect(choose('gcr.io/google-samples/hello-app', 'latest')?.[0]).toBe('hello-app-2.0');
    expect(choose('gcr.io/google-samples/hello-app', '3.0')).toBeUndefined();
  });

  test('a digest of the original runs the nearest build and says so; our own digest is exact', () => {
    const digest = `sha256:${'a'.repeat(64)}`;
    expect(choose(`${hub}nginx`, '', digest)).toEqual(['nginx-1.26.3', 'nginx 1.26.3']);
    expect(choose(`${hub}nginx`, '1.22', digest)).toEqual(['nginx-1.22.1', 'nginx 1.22.1']);
    expect(choose(`${hub}nginx`, '', entries[1]?.digest)).toEqual(['nginx-1.22.1', undefined]);
  });

  test('substituting a similar program is reported', () => {
    expect(choose(`${hub}ubuntu`, '13')).toEqual(['debian-13', 'debian 13']);
  });

  test.each([
    ['public.ecr.aws/nginx/nginx', 'docker.io/library/nginx'],
    ['public.ecr.aws/docker/library/nginx', 'docker.io/library/nginx'],
    ['mirror.gcr.io/library/nginx', 'docker.io/library/nginx'],
    ['mirror.gcr.io/nginxinc/nginx', 'docker.io/nginxinc/nginx'],
    ['localhost:5000/library/nginx', 'docker.io/library/nginx'],
    ['k8s.gcr.io/nginx-slim', 'registry.k8s.io/nginx-slim'],
    ['gcr.io/google_containers/nginx-slim', 'registry.k8s.io/nginx-slim'],
    ['registry.cn-hangzhou.aliyuncs.com/google_containers/pause', 'registry.k8s.io/pause'],
    ['registry.k8s.io/e2e-test-images/agnhost', 'registry.k8s.io/e2e-test-images/agnhost'],
    ['gcr.io/google-samples/hello-app', 'gcr.io/google-samples/hello-app'],
    ['example.com/nginx', 'example.com/nginx'],
  ])('%s is a mirror of %s', (copy, original) => {
    expect(originalRepository(copy)).toBe(original);
  });

  test.each([
    ['3.9-slim-buster', '3.9'],
    ['v1', '1'],
    ['16-bookworm', '16'],
    ['lts', ''],
    ['8.0.2', '8.0.2'],
    ['nonsense', undefined],
    ['1.2.3-foo', undefined],
  ])('tag %s names version %j', (tag, version) => {
    expect(versionInTag(tag)).toBe(version);
  });
});

test('the substitute for a version of mysql is named as MariaDB', () => {
  const repository = 'docker.io/library/mysql';
  const mysql = entry(repository, '11.8.9', 'latest', '5.5-5.7');
  expect(chooseImage([mysql], { repository, tag: '5.7.36', digest: '' })?.insteadOf).toBe('MariaDB 11.8.9');
});

test('a stand-in is reported even for its exact tag', () => {
  const plain = entry('docker.io/luksa/kiada', '0.5', '', '');
  const standIn = { ...plain, annotations: { ...plain.annotations, 'dev.drydock.stand-in': 'true' } };
  const wanted = { repository: 'docker.io/luksa/kiada', tag: '0.5', digest: '' };
  expect(chooseImage([plain], wanted)).toEqual({ descriptor: plain });
  expect(chooseImage([standIn], wanted)?.insteadOf).toMatch(/whose output differs$/);
});

describe('suggested alternatives', () => {
  const suggest = (repository: string, tag = 'latest') =>
    suggestAlternatives(
      entries,
      { repository, tag, digest: '' },
      {
        mongo: 'MongoDB has no build for these nodes',
        'calico/nginx': 'there is a network',
      },
    );

  test.each([
    [`${hub}nginx`, '1.161', 'nginx has no tag "1.161"; available versions: 1.7 to 1.31'],
    ['gcr.io/google-samples/hello-app', '3.0', 'hello-app has no tag "3.0"; available versions: 1.0, 2.0'],
    [`${hub}ngnix`, 'latest', 'did you mean nginx?'],
    [`${hub}mongo`, '7', 'MongoDB has no build for these nodes'],
    ['docker.io/calico/nginx', 'v3', 'there is a network'],
    ['example.com/nginx', '1.2', 'this cluster has it as nginx'],
    ['ghcr.io/acme/shop', 'v1', 'available images: nginx, debian, python, php and more'],
  ])('%s:%s', (repository, tag, sentence) => {
    expect(formatImageAdvice(suggest(repository, tag))).toBe(`(${sentence})`);
  });
});
