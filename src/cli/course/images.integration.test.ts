// Builds a course's images and packages on Linux nodes, against registries on loopback.

import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { releaseOnly, skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';
import { startRegistry, tarball, wheel } from '../../package-managers/testing/registry.ts';
import { imageWorkspace } from './testing/images.ts';
import { writeFiles } from './testing/workspace.ts';

async function setUp() {
  const registry = await startRegistry();
  onTestFinished(registry.close);
  return { registry, ...imageWorkspace(resolve('public'), registry.mirrors) };
}

skipIf(noImage || releaseOnly).describe("a course's", { timeout: 1_800_000 }, () => {
  test('images are built once, after their bases, and again when those change', async () => {
    const { course, publish, printed } = await setUp();
    writeFiles(course, {
      'base/Dockerfile': 'FROM busybox:1.37\nRUN date > /built\nCOPY week /',
      'base/week': '1',
      'app/Dockerfile': 'FROM busybox:1.37\nRUN cp /week /result',
    });
    const images = { app: 'app', 'busybox:1.37': 'base' };
    const { files, read } = await publish(images);
    expect(String(await read('app', 'result'))).toBe('1');
    expect([(await publish(images)).files, printed]).toEqual([files, []]);

    writeFiles(course, { 'base/week': '2' });
    expect(String(await (await publish(images)).read('app', 'result'))).toBe('2');
    expect(printed).toContain('  #2 CACHED');

    writeFiles(course, { 'app/Dockerfile': 'FROM busybox\nRUN cat /missing' });
    await expect(publish(images)).rejects.toThrow(/^k8s.course.yaml:1: image app: .*exit code: 1/);
    expect(printed.join('\n')).toMatch(/No such file.*Dockerfile:2/s);
  });

  test('packages install without a registry, with their dependencies', async () => {
    const { course, publish, registry } = await setUp();
    registry.addPythonFile('top-1.0-py3-none-any.whl', wheel('top', '1.0', ['leaf', 'itsdangerous']));
    registry.addPythonFile('leaf-2.0-py3-none-any.whl', wheel('leaf', '2.0'));
    await registry.addNpmPackage({ name: 'top', dependencies: { '@acme/leaf': '1', ms: '2' } });
    await registry.addNpmPackage({ name: '@acme/leaf' });
    const packages = { python: ['top==1.0'], npm: ['top@1'] };
    await publish({}, packages);
    registry.close();

    writeFiles(course, {
      'py/Dockerfile': 'FROM python\nRUN pip install --target /app top',
      'js/Dockerfile': 'FROM node\nWORKDIR /app\nRUN npm install top',
    });
    const { read } = await publish({ py: 'py', js: 'js' }, packages);
    expect(String(await read('py', 'app/leaf.py'))).toContain('2.0');
    expect(String(await read('js', 'app/node_modules/@acme/leaf/package.json'))).toContain('1.0.0');
  });

  test('unknown packages, and those that need a compiler, are refused', async () => {
    const { publish, registry } = await setUp();
    await expect(publish({}, { python: ['unknown'] })).rejects.toThrow(
      /^k8s.course.yaml:9: .*unknown.*Check the name/s,
    );
    const source = await tarball('native-1.0', {
      'pyproject.toml': '[build-system]\nrequires = []\nbuild-backend = "backend"\nbackend-path = ["."]',
      'backend.py': 'import subprocess\nsubprocess.run("gcc native.c", shell=True, check=True)',
    });
    registry.addPythonFile('native-1.0.tar.gz', source);
    await expect(publish({}, { python: ['native'] })).rejects.toThrow('needs a compiler');
  });
});
