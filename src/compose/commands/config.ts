// docker compose config.

import { stringify } from 'yaml';
import { bool } from '../../command/flags.ts';
import { resourceKinds, resourcesOf } from '../loader/normalize.ts';
import { command, openProject } from '../project.ts';

const pick = <T>(table: Record<string, T>, keys: string[]) =>
  Object.fromEntries(keys.toSorted().map((key) => [key, table[key]!]));

/** Compose omits empty fields, except those whose emptiness has a meaning. */
const isShown = ([key, value]: [string, unknown]) =>
  /^(command|entrypoint|x-.*)$/.test(key) || (typeof value === 'object' ? Object.keys(value ?? {}).length > 0 : value);
const shown = (fields: object) => Object.fromEntries(Object.entries(fields).filter(isShown));

const flags = [bool('quiet', 'Only validate', { short: 'q' }), bool('services', 'Print the names of the services')];

export const config = command('config [SERVICE...]', 'Print the merged and resolved files', flags, async (context) => {
  const { model, selected } = await openProject(context);
  if (context.flags.bool('quiet')) return;
  if (context.flags.bool('services')) return context.io.stdout(selected.map((key) => `${key}\n`).join(''));
  const services = pick(model.services, selected);
  const used = (kind: (typeof resourceKinds)[number]) => selected.flatMap((key) => resourcesOf(services[key]!)[kind]);
  const result: Record<string, unknown> = { name: model.name, services };
  for (const kind of resourceKinds) result[kind] = pick(model[kind], used(kind));
  for (const [key, service] of Object.entries(services)) services[key] = shown(pick(service, Object.keys(service)));
  const text = stringify(shown({ ...result, ...model, ...result }), { version: '1.1', lineWidth: 0 });
  // The output is a Compose file again.
  context.io.stdout(text.replaceAll('$', '$$$$'));
});
