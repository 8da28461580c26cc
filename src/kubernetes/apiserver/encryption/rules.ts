// Which keys apply to which resource. These values can be cloned to a worker.

export interface Key {
  provider: 'aescbc' | 'aesgcm' | 'secretbox';
  name: string;
  /** The key's bytes, in base64. */
  secret: string;
}

export interface Rule {
  /** RESOURCE.GROUP, such as "secrets.", "*.apps" or "*.*". */
  resource: string;
  /** The first one encrypts. */
  keys: (Key | 'identity')[];
}

export interface EncryptionSettings {
  rules: Rule[];
  /** Keys of this and earlier configurations, with which past revisions are read. */
  retained: Key[];
}

/** Where a control-plane node's disk has the retained keys. */
export const keyRingBlob = 'encryption-keys';

/** Where an API server's process accepts new settings. On its own host name, --secure-port could take any port. */
export const reloadHost = (process: string) => `${process}-encryption:80`;

/** The names that select a resource, most specific first. */
export function namesFor(resource: string): string[] {
  const wholeGroup = resource.replace(/^[^.]*/, '*');
  return [resource, wholeGroup, '*.*'];
}

/** "secrets" is short for "secrets.", whose group is the core one. */
export const qualify = (name: string) => (name.includes('.') ? name : `${name}.`);
