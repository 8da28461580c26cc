// The supported keys of the top-level networks, volumes, secrets and configs.

import { labels } from './assignments.ts';
import { errorAt, fields, limitedTo, ownValue, type Rule, table, text } from './rules.ts';
import { isMapping } from './scalars.ts';
import { flag, hostPath } from './value-rules.ts';

/** A top-level mapping of services or resources. Only a network may have any name. */
export function named<T>(rule: Rule<T>): Rule<Record<string, T>> {
  return table((value, scope) => {
    const [kind, name] = scope.path;
    if (kind !== 'networks' && !/^[\w.-]+$/.test(String(name))) {
      const problem = `${kind} additional properties '${name}' not allowed`;
      throw errorAt(scope.path, `${problem}: use only letters, digits, ".", "_" and "-" in a name`);
    }
    return rule(value, scope);
  });
}

const externalName = fields({ name: text });

function resources<Rules extends Record<string, Rule>>(rules: Rules) {
  const resource = fields({ name: text, external: flag, labels, ...rules });
  return named((value, scope) => {
    const external = ownValue(value, 'external');
    if (!isMapping(value) || !isMapping(external)) return resource(value ?? {}, scope);

    // `external: {name: NAME}` is the older way to write `name`.
    const { name, ...others } = externalName(external, {
      ...scope,
      path: [...scope.path, 'external'],
      base: undefined,
    });
    const ownName = value['name'] ?? ownValue(scope.base, 'name') ?? name;
    if (name && name !== ownName)
      throw errorAt(scope.path, `${scope.path.join('.')}: name and external.name conflict; only use name`);
    return { ...resource({ ...value, ...(name && { name }), external: true }, scope), ...others };
  });
}

export const resourceRules = {
  networks: resources({
    driver: limitedTo(text, 'bridge'),
    ipam: fields({ driver: limitedTo(text, 'default') }),
    internal: limitedTo(flag, false),
    enable_ipv4: limitedTo(flag, true),
    enable_ipv6: limitedTo(flag, false),
    // Any container can join a bridge network.
    attachable: flag,
  }),
  volumes: resources({ driver: limitedTo(text, 'local') }),
  secrets: resources({ file: hostPath }),
  configs: resources({ file: hostPath }),
};
