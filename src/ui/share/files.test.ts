import { expect, test } from 'vitest';
import { FileTree } from '../../base/files/file-tree.ts';
import { dirname, lessonStash, nameOf, pathOf } from '../../base/files/path.ts';
import { defaultClusterConfig } from '../../cluster/config/config.ts';
import { packSandbox, unpackSandbox } from '../../cluster/sandbox/sandbox-file.ts';
import { entriesOf } from '../../cluster/sandbox/sandbox-files.ts';
import { assembleCopy } from './copy.ts';
import { offeredFiles } from './files.ts';

function plantedTree(): FileTree {
  const tree = new FileTree();
  const write = (name: string, text = 'PRIVATE') => {
    tree.mkdir(dirname(pathOf(name)), { recursive: true });
    tree.writeFile(pathOf(name), text);
  };
  for (const name of ['.env', '.bashrc', '.docker/config.json', 'app/.git/refs/main', 'app/.env']) write(name);
  for (const name of ['/var/tmp/edit.swp', '/tmp/kubectl-edit.yaml', `${lessonStash}/pods/a.yaml`]) write(name);
  for (const name of ['dotfiles/kube/config', 'tokens']) write(name);
  write('tls.key', '-----BEGIN EC PRIVATE KEY-----');
  write('ci/config.json', '{"auths": {"localhost:5000": {"auth": "PRIVATE"}}}');
  write('db.yaml', 'data:\n  password: PRIVATE\nkind: Secret');
  write('db.json', '{"kind": "Secret", "stringData": {"a": "PRIVATE"}}');
  write('app/web.yaml', 'kind: Pod');
  tree.mkdir(pathOf('empty'));
  tree.link(pathOf('.env'), pathOf('hard'));
  tree.symlink('.env', pathOf('soft'));
  tree.symlink('.docker', pathOf('docker'));
  tree.symlink('dotfiles/kube', pathOf('.kube'));
  tree.symlink('../../tokens', pathOf('dotfiles/kube/tokens'));
  tree.symlink('app/web.yaml', pathOf('web.yaml'));
  return tree;
}

async function share(choices: Record<string, boolean>) {
  const cluster = { config: defaultClusterConfig, steps: [], isReplay: false, releases: new Map() };
  const material = { ...cluster, files: offeredFiles(plantedTree()), volumes: [], images: [] };
  const { recipe, items } = assembleCopy(material, new Map(Object.entries(choices)), true);
  const file = await packSandbox(recipe);
  const entries = entriesOf(await unpackSandbox(file));
  return {
    items,
    listed: items.flatMap(({ name, isIncluded }) => (isIncluded ? name : [])).sort(),
    packed: entries.flatMap(({ path, type }) => (type === 'directory' ? [] : nameOf(path))).sort(),
    text: await new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).text(),
  };
}

test('by default, no dotfile is packed, nor its content under another name, nor a credential', async () => {
  const { items, listed, packed, text } = await share({});
  expect(listed).toEqual(['app/web.yaml', 'empty/', 'web.yaml']);
  expect(packed).toEqual(['app/web.yaml', 'web.yaml']);
  expect(text).not.toMatch(/PRIVATE|docker|dotfiles|\.git|\.env/);
  expect(items.filter(({ name }) => name.includes('lessons'))).toEqual([]);
});

test('the user can add a dotfile or a dot folder, and leave out a file', async () => {
  const { listed, packed } = await share({ 'files/.env': true, 'files/app/.git/': true, 'files/web.yaml': false });
  expect(listed).toEqual(['.env', 'app/.git/', 'app/web.yaml', 'empty/']);
  expect(packed).toEqual(['.env', 'app/.git/refs/main', 'app/web.yaml']);
});
