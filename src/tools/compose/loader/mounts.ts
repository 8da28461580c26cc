// The `volumes` of a service: their short and long syntax, and which of several mounts at one target is used.

import { cleanPath } from '../../../base/files/path.ts';
import {
  appendedList,
  DeferredError,
  errorAt,
  fail,
  fields,
  limitedTo,
  oneOf,
  type Rule,
  type Scope,
  text,
} from './rules.ts';
import { byteSize, flag, hostPath, number } from './value-rules.ts';

const propagationMode = /^r?(private|shared|slave)$/;
/** Only the first three have an effect here. */
const plainOptions = ['ro', 'rw', 'nocopy', 'z', 'Z', 'U', 'cached', 'delegated', 'consistent'];
const windowsPath = /^[a-z]:(\\|\/[^:]*:\/)/i;

function parseMountOptions(optionText: string, scope: Scope) {
  const options = optionText.split(/\W/);
  if (options.length !== optionText.split(',').length) {
    scope.warn(`${scope.path.join('.')} needs commas between its options, or Docker Compose ignores them`, scope.path);
  }
  // Compose ignores an unknown option, so a misspelt "ro" would leave the mount writable.
  const unknown = options.find((option) => option && !plainOptions.includes(option) && !propagationMode.test(option));
  if (unknown)
    throw new DeferredError(scope.path, `has the option "${unknown}", which is unknown or not supported here`);

  const selinux = options.findLast((option) => option === 'z' || option === 'Z');
  const propagation = options.findLast((option) => propagationMode.test(option));
  const access = options.findLast((option) => option === 'ro' || option === 'rw');
  return {
    ...(access === 'ro' && { read_only: true }),
    ...((selinux || propagation) && { bind: { ...(selinux && { selinux }), ...(propagation && { propagation }) } }),
    ...(options.includes('nocopy') && { volume: { nocopy: true } }),
  };
}

/** [SOURCE:]TARGET[:OPTIONS] */
function parseMount(value: string, scope: Scope): object {
  const { path } = scope;
  const parts = value.split(':');
  if (parts.includes('')) throw errorAt(path, `invalid spec: ${value}: empty section between colons`);
  if (parts.length === 1) return { type: 'volume', target: value, volume: {} };
  if (parts.length > 3 && !windowsPath.test(value)) throw errorAt(path, `invalid spec: ${value}: too many colons`);

  // Compose reads a single letter as a Windows drive. references.ts refuses it, unless an override replaces the mount.
  const [first = '', target, optionText = ''] = windowsPath.test(value) ? parts.slice(0, 2) : parts;
  const source = /^\p{L}$/u.test(first) ? `${first}:` : first;
  const isHostPath = /^[./~]/.test(source);
  const type = isHostPath ? 'bind' : 'volume';
  return { type, source, target, [type]: {}, ...parseMountOptions(optionText, scope) };
}

const mountFields = fields(
  {
    type: oneOf(['bind', 'volume', 'tmpfs'], 'bind, volume or tmpfs'),
    source: text,
    target: text,
    read_only: flag,
    bind: fields({
      create_host_path: flag,
      propagation: limitedTo(text, 'rprivate', 'private'),
      // The node has no SELinux.
      selinux: oneOf(['z', 'Z'], "one of 'z', 'Z'"),
    }),
    volume: fields({ nocopy: flag }),
    tmpfs: fields({ size: byteSize, mode: number }),
    // It has no effect on Linux.
    consistency: text,
  },
  parseMount,
);

function checkMount(value: unknown, scope: Scope) {
  const { type, target, ...rest } = mountFields(value, scope);
  if (!type || !target) fail(scope, 'needs a type and a target, or SOURCE:TARGET');
  if (type === 'bind' && rest.source === undefined) fail(scope, 'needs a source, as its type is bind');
  if (type === 'bind') rest.source = hostPath(rest.source, scope);
  return { type, ...rest, target: text(target, scope) };
}

type Mount = ReturnType<typeof checkMount>;

/** The mounts in the short syntax whose target is still as it was written. */
const shortMounts = new WeakSet<Mount>();

const writtenMounts = appendedList((value, scope) => {
  const mount = checkMount(value, scope);
  if (typeof value === 'string') shortMounts.add(mount);
  return mount;
});

export const mounts: Rule<Mount[]> = (value, scope) => {
  const written = writtenMounts(value, scope);
  return scope.isExtendedFile ? uniqueMounts(written, scope) : written;
};

export const withCleanTarget = (mount: Mount): Mount => ({ ...mount, target: cleanPath(mount.target) });

/** Of the mounts with one target, the last takes the place of the first. */
const lastByTarget = (all: Mount[]) => [...new Map(all.map((mount) => [mount.target, mount])).values()];

/** Only the short syntax has its target cleaned yet, so a long /app/ does not replace /app, and is refused later. */
export function uniqueMounts(merged: Mount[], { countSize }: Pick<Scope, 'countSize'>): Mount[] {
  countSize(merged.length);
  return lastByTarget(lastByTarget(merged).map((mount) => (shortMounts.has(mount) ? withCleanTarget(mount) : mount)));
}
