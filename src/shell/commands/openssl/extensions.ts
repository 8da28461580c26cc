// OpenSSL's configuration files, and the X.509 extensions that they and -addext describe.

import '../../../base/lib/reflect-metadata.ts';
import * as x509 from '@peculiar/x509';

type Section = Map<string, string>;
/** The sections of a configuration file, by name; '' holds the lines before the first section. */
export type Config = Map<string, Section>;

const sectionHeader = /^\[(?<name>.*)\]$/;
const unquote = (text: string) => text.replace(/^"(.*)"$/, '$1');

export function parseConfig(text: string): Config {
  let section: Section = new Map();
  const config: Config = new Map([['', section]]);
  for (const [index, raw] of text.split('\n').entries()) {
    const line = raw.replace(/#.*/, '').trim();
    const name = sectionHeader.exec(line)?.groups?.name?.trim();
    const at = line.indexOf('=');
    if (name !== undefined) {
      section = config.get(name) ?? new Map();
      config.set(name, section);
    } else if (at > 0) {
      const key = line.slice(0, at).trim();
      const value = line.slice(at + 1).trim();
      section.set(key, unquote(value));
    } else if (line) throw new Error(`missing equal sign on line ${index + 1} of the configuration`);
  }
  return config;
}

export function sectionOf(config: Config, name: string): Section {
  const section = config.get(name);
  if (!section) throw new Error(`the configuration has no section [${name}]`);
  return section;
}

const nameTypes = { DNS: 'dns', IP: 'ip', URI: 'url', email: 'email' } as const;

function lookUp<T extends object>(table: T, name: string, what: string): T[keyof T] {
  if (!Object.hasOwn(table, name)) throw new Error(`unsupported ${what}: ${name}`);
  return table[name as keyof T];
}

/** `item` is "TYPE:VALUE", or "@SECTION" for a section with lines such as "DNS.1 = VALUE". */
function alternativeNames(item: string, config: Config): x509.JsonGeneralName[] {
  const entries = item.startsWith('@') ? [...sectionOf(config, item.slice(1))] : [item.split(/:(.*)/)];
  return entries.map(([type = '', value]) => {
    if (!value) throw new Error(`missing value in subjectAltName: ${type}`);
    return { type: lookUp(nameTypes, type.replace(/\..*/, '').trim(), 'name type'), value: value.trim() };
  });
}

export function extensionsOf(section: Section, config: Config): x509.Extension[] {
  return [...section].flatMap(([name, value]): x509.Extension | never[] => {
    const words = value.split(',').map((word) => word.trim());
    const critical = words[0] === 'critical';
    const items = words.slice(critical ? 1 : 0);
    switch (name) {
      case 'subjectAltName':
        return new x509.SubjectAlternativeNameExtension(
          items.flatMap((item) => alternativeNames(item, config)),
          critical,
        );
      case 'basicConstraints': {
        const length = /pathlen:\s*(\d+)/.exec(value)?.[1];
        return new x509.BasicConstraintsExtension(
          /CA:\s*true/i.test(value),
          length ? Number(length) : undefined,
          critical,
        );
      }
      case 'keyUsage':
        return new x509.KeyUsagesExtension(
          items.reduce((flags, item) => flags | lookUp(x509.KeyUsageFlags, item, name), 0),
          critical,
        );
      case 'extendedKeyUsage':
        return new x509.ExtendedKeyUsageExtension(
          items.map((item) => lookUp(x509.ExtendedKeyUsage, item, name)),
          critical,
        );
      case 'subjectKeyIdentifier':
      case 'authorityKeyIdentifier':
        return []; // added to every certificate when it is signed
      default:
        throw new Error(`unsupported extension: ${name}`);
    }
  });
}
