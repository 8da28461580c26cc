// The flags --volume, --mount and --tmpfs.

import { array } from '../../../base/command/flags.ts';
import { absolute } from '../../../base/files/path.ts';
import type { MountOptions } from '../../../nodes/dockerd/api.ts';
import type { Context } from '../client.ts';

export const mountFlags = [
  array('volume', 'Mount a volume or a path: [NAME:|PATH:]TARGET[:ro]', { short: 'v' }),
  array('mount', 'Mount a file system: type=volume|bind|tmpfs,source=SOURCE,target=TARGET[,readonly]'),
  array('tmpfs', 'Mount an empty directory in memory: TARGET[:OPTIONS]'),
];

/** All but the first three have no effect here. */
const volumeModes = 'ro rw nocopy z Z U cached delegated consistent private rprivate'.split(' ');
const keyAliases = new Map([
  ['src', 'source'],
  ['dst', 'target'],
  ['destination', 'target'],
  ['ro', 'readonly'],
]);
const knownKeys = 'type source target readonly volume-nocopy tmpfs-size tmpfs-mode consistency'.split(' ');

/** Whether a source is a path and not a volume's name. */
const isPath = (source: string) => /^[./]/.test(source);

function parseVolume(text: string, folder: string): MountOptions {
  const parts = text.split(':');
  const [source = '', target = '', mode = 'rw'] = parts.length === 1 ? ['', text] : parts;
  if (parts.includes('')) throw new Error(`invalid spec: ${text}: empty section between colons`);
  if (parts.length > 3) throw new Error(`invalid spec: ${text}: too many colons`);
  const modes = mode.split(',');
  if (modes.some((each) => !volumeModes.includes(each))) throw new Error(`invalid mode: ${mode}`);
  const options = { target, readOnly: modes.includes('ro') };
  if (isPath(source)) return { type: 'bind', source: absolute(source, folder), ...options };
  return { type: 'volume', source, noCopy: modes.includes('nocopy'), ...options };
}

function parseMount(text: string, folder: string): MountOptions {
  const invalid = (reason: string) => new Error(`invalid argument "${text}" for "--mount" flag: ${reason}`);
  const fields = new Map<string, string>();
  for (const field of text.split(',')) {
    const [name = '', ...value] = field.split('=');
    const key = keyAliases.get(name) ?? name;
    if (!knownKeys.includes(key)) throw invalid(`unexpected key '${name}' in '${field}'`);
    fields.set(key, value.length > 0 ? value.join('=') : 'true');
  }

  const isSet = (key: string) => {
    const value = fields.get(key) ?? 'false';
    if (!/^(true|false|1|0)$/i.test(value)) throw invalid(`invalid value for ${key}: ${value}`);
    return /^(true|1)$/i.test(value);
  };

  const { type = 'volume', source = '', target } = Object.fromEntries(fields);
  if (!target) throw invalid('target is required');
  const options = { target, readOnly: isSet('readonly') };
  if (type === 'volume') return { type, source, noCopy: isSet('volume-nocopy'), ...options };
  if (type === 'tmpfs') {
    if (source) throw invalid('a tmpfs mount has no source');
    const given = ['size', 'mode'].filter((key) => fields.has(`tmpfs-${key}`));
    const settings = given.map((key) => [key, fields.get(`tmpfs-${key}`)].join('='));
    return { type, tmpfs: settings.join(','), ...options };
  }
  if (type !== 'bind') throw invalid(`mount type unknown: ${type}`);
  if (!isPath(source)) throw invalid(`invalid mount path: '${source}' mount path must be absolute`);
  return { type, source: absolute(source, folder), mustExist: true, ...options };
}

export function parseTmpfs(text: string): MountOptions {
  const [target = '', ...rest] = text.split(':');
  const options = rest.join(':').split(',');
  const tmpfs = options.filter((option) => !['', 'ro', 'rw'].includes(option)).join();
  return { type: 'tmpfs', target, readOnly: options.includes('ro'), tmpfs };
}

export const mountOptions = ({ flags, io }: Context): MountOptions[] => [
  ...flags.list('volume').map((text) => parseVolume(text, io.cwd)),
  ...flags.list('mount').map((text) => parseMount(text, io.cwd)),
  ...flags.list('tmpfs').map(parseTmpfs),
];
