// `kustomize create` and `kustomize edit`, which write the kustomization of the working directory and keep its
// comments.

import { Document, isMap, isSeq, type YAMLSeq } from 'yaml';
import { bool, strings, text } from '../../../base/command/flags.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { plainLines } from '../../../base/lib/encoding/text.ts';
import { requireUnicode } from '../../../base/lib/encoding/unicode.ts';
import { matchesGlob } from '../../../base/lib/glob.ts';
import { parseAllDocuments } from '../../../kubernetes/api/serializer/yaml-parser.ts';
import type { Command } from '../../../tools/kubectl/cli/command.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import { findKustomization } from '../../../tools/kubectl/kustomize/kustomization.ts';
import { expandGlob } from '../../../tools/kubectl/resource/glob.ts';

type Change = (document: Document, args: string[], io: KubectlIo) => void | Promise<void>;

const header = { apiVersion: 'kustomize.config.k8s.io/v1beta1', kind: 'Kustomization' };
const nameFields = ['namespace', 'namePrefix', 'nameSuffix'];
const yamlOptions = { version: '1.1' } as const;

async function read({ files }: KubectlIo, path: string): Promise<Document[]> {
  const bytes = toBytes((await files.read(path)) ?? '');
  return parseAllDocuments(plainLines(requireUnicode(bytes, path)), yamlOptions);
}

async function save({ files }: KubectlIo, path: string, document: Document): Promise<number> {
  if (!files.write) throw new Error('this terminal has no writable file system');
  await files.write(path, document.toString({ indentSeq: false, lineWidth: 0 }));
  return 0;
}

function listAt(document: Document, field: string): YAMLSeq {
  if (!document.get(field)) document.set(field, document.createNode([]));
  const list = document.get(field);
  if (!isSeq(list)) throw new Error(`invalid Kustomization: ${field} must be a list`);
  return list;
}

/** Updates the list's entry of this name, or adds it. An undefined value is removed, and "*" keeps the current one. */
function setEntry(document: Document, field: string, name: string, values: Record<string, unknown>): void {
  const list = listAt(document, field);
  const entry =
    list.items.filter(isMap).find((item) => item.get('name') === name) ?? document.createNode<object>({ name });
  if (!list.items.includes(entry)) list.add(entry);
  for (const [key, value] of Object.entries(values)) {
    const path = [list.items.indexOf(entry), key];
    if (value === undefined) list.deleteIn(path);
    else if (value !== '*') list.setIn(path, document.createNode(value));
  }
}

const imageArgument = /^(?:(?<oldName>[^=]+)=)?(?<name>[^=@]+?)(?::(?<newTag>[^:/@=]+))?(?:@(?<digest>.+))?$/;

const setImages: Change = (document, args) => {
  for (const arg of args) {
    const { oldName, name, newTag, digest } = imageArgument.exec(arg)?.groups ?? {};
    if (!name || !(oldName || newTag || digest))
      throw new Error('invalid format of image, use IMAGE=NEWIMAGE[:TAG][@DIGEST], IMAGE:TAG or IMAGE@DIGEST');
    setEntry(document, 'images', oldName ?? name, { newName: oldName ? name : undefined, newTag, digest });
  }
};

const setReplicas: Change = (document, args) => {
  for (const arg of args) {
    const { name, count } = /^(?<name>[^=]+)=(?<count>\d+)$/.exec(arg)?.groups ?? {};
    if (!name) throw new Error('invalid format of replica, use the following format: <name>=<count>');
    setEntry(document, 'replicas', name, { count: Number(count) });
  }
};

const remoteResource = /^(\w+:\/\/|git@|github\.com\/)/;

async function expand(pattern: string, { files }: KubectlIo): Promise<string[]> {
  const isRemote = remoteResource.test(pattern);
  if (isRemote || (await files.list(pattern)) || (await files.read(pattern)) !== undefined) return [pattern];
  const paths = await expandGlob(files, pattern);
  if (paths.length === 0) throw new Error(`${pattern} has no match`);
  return paths;
}

const addResources: Change = async (document, patterns, io) => {
  const kustomizationPath = await findKustomization((name) => io.files.read(name));
  const paths = await Promise.all(patterns.map((pattern) => expand(pattern, io)));
  for (const path of paths.flat().filter((each) => each.replace(/^\.\//, '') !== kustomizationPath)) {
    const list = listAt(document, 'resources');
    if (list.items.map(String).includes(path)) io.stderr(`resource ${path} already in kustomization file\n`);
    else list.add(document.createNode(path));
  }
};

const removeResources: Change = (document, paths) => {
  const list = listAt(document, 'resources');
  list.items = list.items.filter(
    (item) => !paths.some((path) => path === String(item) || matchesGlob(path, String(item), 'go')),
  );
};

const editCommand = (use: string, short: string, change: Change): Command => ({
  use,
  short,
  async run({ kube: { io }, args }) {
    const acceptsSeveral = use.endsWith('...');
    if (args.length === 0 || (args.length > 1 && !acceptsSeveral))
      throw new Error(`must specify ${acceptsSeveral ? 'at least' : 'exactly'} one value: ${use}`);
    const path = await findKustomization((name) => io.files.read(name));
    if (!path) throw new Error("Missing kustomization file 'kustomization.yaml'.");
    const [document = new Document(header, yamlOptions), ...others] = await read(io, path);
    if (others.some((other) => other.toJS() !== null))
      throw new Error('invalid Kustomization: expected one YAML document');
    if (document.errors[0] || !isMap(document.contents))
      throw new Error(`invalid Kustomization: ${document.errors[0]?.message ?? 'expected a mapping'}`);
    await change(document, args, io);
    return save(io, path, document);
  },
});

export const edit: Command = {
  use: 'edit',
  short: 'Edit the kustomization in the current directory',
  commands: [
    {
      use: 'add',
      short: 'Add to a list',
      commands: [editCommand('resource PATH...', 'Add files or directories', addResources)],
    },
    {
      use: 'remove',
      short: 'Remove from a list',
      commands: [editCommand('resource PATH...', 'Remove files or directories', removeResources)],
    },
    {
      use: 'set',
      short: 'Set a field',
      commands: [
        editCommand('image [IMAGE=]NAME[:TAG][@DIGEST]...', "Set images' names, tags or digests", setImages),
        ...nameFields.map((field) =>
          editCommand(`${field.toLowerCase()} VALUE`, `Set ${field}`, (document, [value]) =>
            document.set(field, value),
          ),
        ),
        editCommand('replicas NAME=COUNT...', 'Set replica counts', setReplicas),
      ],
    },
  ],
};

const isManifest = (document: Document) =>
  document.has('kind') && (document.hasIn(['metadata', 'name']) || document.has('items'));

export const create: Command = {
  use: 'create',
  aliases: ['init'],
  short: 'Create a kustomization in the current directory',
  flags: [
    bool('autodetect', 'Add the manifests in the current directory'),
    strings('resources', 'Files and directories to add'),
    ...nameFields.map((field) => text(field.toLowerCase(), `The value of ${field}`)),
  ],
  async run({ kube: { io }, flags }) {
    if (await findKustomization((name) => io.files.read(name))) throw new Error('kustomization file already exists');
    const resources = new Set(flags.list('resources'));
    if (flags.bool('autodetect')) {
      for (const path of (await io.files.list('.')) ?? []) {
        if (!/^[^/]+\.(ya?ml|json)$/.test(path)) continue;
        const documents = await read(io, path);
        if (documents.some(isManifest)) resources.add(path);
      }
    }
    const document = new Document(header, yamlOptions);
    await addResources(document, [...resources], io);
    for (const field of nameFields)
      if (flags.changed(field.toLowerCase())) document.set(field, flags.string(field.toLowerCase()));
    return save(io, 'kustomization.yaml', document);
  },
};
