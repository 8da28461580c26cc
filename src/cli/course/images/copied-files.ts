// Checks what a Dockerfile copies: each source must exist, and no secret may be published by accident.

import { attempt } from '../../../base/lib/errors.ts';
import { findSources } from '../../../nodes/image-builder/copy.ts';
import type { CopiedPath } from '../../../nodes/image-builder/inputs.ts';
import { DockerfileError } from '../../../nodes/image-builder/problems.ts';
import { type Entry, FileTree } from '../../../nodes/image-store/file-tree.ts';

const secretFolder = /^(.*\/)?\.(git|ssh|aws|kube|gnupg)(?=\/)/;
const secretName = /(^|\/)(\.env(rc|\.[^/]+)?|\.(netrc|pypirc|git-credentials)|[^/]+\.(env|key|p12|pfx|jks))$/i;
/** Private keys, and the credentials in an .npmrc or a kubeconfig. */
const secretText = /PRIVATE KEY( BLOCK)?-----(\s|\\n)+\w|_authToken=\w|client-key-data: \w/;
const maxScannedBytes = 16_384;
/** Templates, and the test data of installed packages. */
const harmless = /\b(example|sample|template)(\.env)?$|(^|\/)(node_modules|site-packages)\//i;

/** The path of the file, or of a folder around it, if that probably holds a secret. */
function secretOf({ header: { name }, data }: Entry): string | undefined {
  if (!data?.length || harmless.test(name)) return undefined;
  const isSecret =
    secretName.test(name) || secretText.test(new TextDecoder().decode(data.subarray(0, maxScannedBytes)));
  return secretFolder.exec(name)?.[0] ?? (isSecret ? name : undefined);
}

export function* copyErrors(copied: CopiedPath[], entries: Entry[], ignoreFile: string): Generator<DockerfileError> {
  const tree = new FileTree().apply(entries);
  const named = new Set(copied.map(({ path }) => tree.resolve(path)));
  const reported = new Set<string>();
  for (const { path, exclude, parents, line, hasVariable } of copied) {
    const sources = attempt(() => findSources(tree, path, { exclude, parents }));
    if (!sources && !hasVariable) {
      yield new DockerfileError(line, `cannot copy ${path}: it is not in this folder, or ${ignoreFile} excludes it`);
      continue;
    }
    // Sources are renamed, but share their data with the context. An unknown path may be any file.
    const copiedEntries = sources?.flatMap((source) => source.entries) ?? entries;
    const contents = new Set(copiedEntries.map(({ data }) => data));
    for (const entry of entries) {
      if (!contents.has(entry.data) || named.has(entry.header.name)) continue;
      const secret = secretOf(entry);
      if (!secret || named.has(secret) || reported.has(secret)) continue;
      reported.add(secret);
      const advice = `add the line ${secret} to ${ignoreFile}, or COPY it by name to publish it`;
      yield new DockerfileError(line, `this copies ${secret}, which may hold secrets: ${advice}`);
    }
  }
}
