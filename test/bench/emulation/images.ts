// Assembles the same servers for amd64 and 386, from Debian's packages and with conda-forge's Go compiler.

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Tree, tar } from '../../../scripts/build-node-image/archive.ts';
import { cache, sha256 } from '../../../scripts/build-node-image/context.mjs';
import { unpackPackages } from '../../../scripts/build-node-image/packages.ts';
import { tarOf } from '../../../src/nodes/image-store/testing/oci-layout.ts';

export type Architecture = 'amd64' | '386';

interface Server {
  packages: string[];
  command: string[];
  /** Each one listens on port 8080. */
  protocol: 'http' | 'redis';
}

export const servers = {
  nginx: { packages: ['nginx'], command: ['nginx', '-g', 'daemon off;'], protocol: 'http' },
  redis: {
    packages: ['redis-server'],
    command: ['redis-server', '--port', '8080', '--protected-mode', 'no', '--save', ''],
    protocol: 'redis',
  },
  python: { packages: ['python3'], command: ['python3', '-m', 'http.server', '8080', '-d', '/srv'], protocol: 'http' },
  go: { packages: [], command: ['/server'], protocol: 'http' },
  node: {
    packages: ['nodejs'],
    command: ['node', '-e', "require('http').createServer((_, response) => response.end('hello')).listen(8080)"],
    protocol: 'http',
  },
} satisfies Record<string, Server>;
export type ServerName = keyof typeof servers;

const files = {
  '/etc/passwd': 'root:x:0:0::/root:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n',
  '/etc/group': 'root:x:0:\nnogroup:x:65534:\n',
  '/srv/index.html': 'hello\n',
  '/etc/nginx/nginx.conf':
    'error_log stderr;\nevents {}\nhttp { access_log off; server { listen 8080; root /srv; } }\n',
};

const goServer = `package main

import "net/http"

func main() {
	panic(http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Write([]byte("hello\\n"))
	})))
}
`;

function compileGoServer(architecture: Architecture): Buffer {
  const folder = join(cache, 'emulation-bench');
  const go = join(folder, 'go/bin/go');
  if (!existsSync(go))
    execFileSync('micromamba', ['create', '-qy', '-p', join(folder, 'go'), '-c', 'conda-forge', 'go-nocgo']);
  writeFileSync(join(folder, 'server.go'), goServer);
  const env = { ...process.env, GOOS: 'linux', GOARCH: architecture, CGO_ENABLED: '0', GOTOOLCHAIN: 'local' };
  execFileSync(go, ['build', '-o', 'server', 'server.go'], { cwd: folder, env });
  return readFileSync(join(folder, 'server'));
}

/** An archive as `docker save` writes it, tagged bench/NAME:ARCHITECTURE. */
export async function assembleImage(name: ServerName, architecture: Architecture): Promise<Uint8Array> {
  const { packages, command } = servers[name];
  const { files: unpacked } = await unpackPackages('trixie', ['base-files', 'busybox', ...packages], {
    dependencies: true,
    architecture: architecture === '386' ? 'i386' : architecture,
  });
  const tree = new Tree();
  for (const [path, entry] of unpacked.entries)
    if (!/^\/usr\/(?:share\/(?:doc|man|locale)|lib\/[^/]+\/gconv)\//.test(path)) tree.entries.set(path, entry);
  for (const [path, content] of Object.entries(files)) tree.file(path, content);
  for (const applet of ['sh', 'cat', 'id', 'ls', 'sleep', 'uname']) tree.link(`/usr/bin/${applet}`, 'busybox');
  if (name === 'go') tree.file('/server', compileGoServer(architecture), 0o755);
  const layer = await tar(tree);
  const rootfs = { type: 'layers', diff_ids: [`sha256:${sha256(layer)}`] };
  const manifest = { Config: 'config.json', RepoTags: [`bench/${name}:${architecture}`], Layers: ['layer.tar'] };
  return tarOf({
    'layer.tar': layer,
    'config.json': JSON.stringify({ architecture, os: 'linux', config: { Cmd: command }, rootfs }),
    'manifest.json': JSON.stringify([manifest]),
  });
}
