// Builds Kubernetes' e2e test binary and the programs of its images from Debian 12's source package, into the cache.

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { recipeHash, say } from '../../../scripts/build-node-image/context.mjs';
import { downloadSource } from '../../../scripts/build-node-image/packages.ts';
import { cacheDirectory } from '../../../scripts/lib/browsers.ts';
import { copyTree } from '../../../scripts/lib/copy.mjs';
import { unpackDebian } from '../../../scripts/lib/unpack-debian.ts';

/** The packages of the programs that run in pods. */
const programs = {
  agnhost: './test/images/agnhost',
  nnp: './test/images/nonewprivs',
  'sample-apiserver': './vendor/k8s.io/sample-apiserver',
};
const assets = ['agnhost/porter/localhost.crt', 'agnhost/porter/localhost.key', 'nautilus/html', 'kitten/html'];
const embedded = ['test/conformance/testdata/...', 'test/e2e/testing-manifests/...', 'test/fixtures/...'];

async function unpackSource(work: string, source: string): Promise<void> {
  const partial = join(work, 'source');
  for (const directory of [partial, join(source, '..')]) mkdirSync(directory, { recursive: true });
  await downloadSource('bookworm', 'kubernetes', work);
  const tarball = readdirSync(work).find((name) => name.endsWith('.orig.tar.gz')) ?? '';
  execFileSync('tar', ['-xzf', join(work, tarball), '-C', partial, '--strip-components=1']);
  renameSync(partial, source);
}

/** Resolves with a directory that has `e2e.test`, `ginkgo` and `images/`. An interrupted build resumes. */
export async function buildSuite(): Promise<string> {
  const result = join(cacheDirectory, `kubernetes-e2e-${recipeHash(['test/suites/upstream/build.ts'])}`);
  if (existsSync(result)) return result;
  say('upstream', 'building the suite, which takes about 25 minutes of one core');
  const work = `${result}.work`;
  const [source, out] = [join(work, 'gopath/src/k8s.io/kubernetes'), join(work, 'out')];
  const goRoot = join(work, 'go/usr/lib/go-1.19');
  if (!existsSync(goRoot)) unpackDebian(['golang-1.19-go', 'golang-1.19-src'], join(work, 'go'));
  if (!existsSync(source)) await unpackSource(work, source);

  const env = {
    GOROOT: goRoot,
    GOPATH: join(work, 'gopath'),
    GOCACHE: join(work, 'cache'),
    GO111MODULE: 'off',
    CGO_ENABLED: '0',
  };
  const go = (args: string[], target = {}) =>
    execFileSync(join(goRoot, 'bin/go'), args, { cwd: source, env: { ...env, ...target }, stdio: 'inherit' });
  const bindata = ['-nometadata', '-pkg=generated', '-o=test/e2e/generated/bindata.go', ...embedded];
  go(['run', './vendor/github.com/go-bindata/go-bindata/go-bindata', ...bindata]);
  // without optimization, the suite builds in half the time
  go(['test', '-c', '-vet=off', '-gcflags=all=-N -l', '-ldflags=-s -w', `-o=${out}/e2e.test`, './test/e2e']);
  go(['build', `-o=${out}/ginkgo`, './vendor/github.com/onsi/ginkgo/ginkgo']);
  for (const [name, path] of Object.entries(programs))
    go(['build', '-ldflags=-s -w', `-o=${out}/images/${name}`, path], { GOARCH: '386' });
  for (const path of assets) copyTree(join(source, 'test/images', path), join(out, 'images/assets', path));

  renameSync(out, result);
  rmSync(work, { recursive: true });
  return result;
}
