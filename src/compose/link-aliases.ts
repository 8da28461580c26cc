// In Docker, only the linking container knows a link's alias. An earlier release made it known to the target's
// networks, and projects that rely on that keep working.

import type { Context } from '../docker/client.ts';
import type { Model, Service } from './loader/schema.ts';
import { warn } from './output.ts';

const notInHostName = /[^\w.-]+/;

/** Omits an alias that is the name of a service, whose traffic it would divert. */
function aliasedLinks(model: Model, { links = [] }: Service): { target: string; alias: string }[] {
  return links.flatMap((link) => {
    const [target = '', alias = ''] = link.split(':');
    return alias && !Object.hasOwn(model.services, alias) ? [{ target, alias }] : [];
  });
}

const allAliasedLinks = (model: Model) => Object.values(model.services).flatMap((each) => aliasedLinks(model, each));

/** The names that the project's `links` give to a service. */
export function linkAliases(model: Model, key: string): string[] {
  const links = allAliasedLinks(model).filter(({ target }) => target === key);
  return [...new Set(links.map(({ alias }) => alias))];
}

/** The words of a service's settings that could be host names. */
function wordsOf({ environment = {}, entrypoint, command, healthcheck }: Service): Set<string> {
  const texts = [Object.values(environment), entrypoint, command, healthcheck?.test].flat();
  return new Set(texts.flatMap((text) => text?.split(notInHostName) ?? []));
}

/** Cannot detect an alias that only the code in an image uses. */
export function warnAboutUndeclaredAliases(context: Context, model: Model, keys: string[]): void {
  const links = allAliasedLinks(model);
  const targets = new Map(links.map(({ target, alias }) => [alias, target]));
  for (const key of keys) {
    const service = model.services[key]!;
    const ownAliases = aliasedLinks(model, service).map(({ alias }) => alias);
    for (const word of wordsOf(service)) {
      const target = targets.get(word);
      if (!target || target === key || ownAliases.includes(word)) continue;
      warn(
        context,
        `"${key}" mentions "${word}", the alias in another service's link. Real Compose resolves it only in that service. If it is a host name, use "${target}".`,
      );
    }
  }
}
