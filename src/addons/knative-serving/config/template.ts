// The subset of Go templates that Knative's documentation uses for names: {{.Field}} and {{index .Labels "key"}}.

const anyAction = /\{\{([^{}]*)\}\}/g;
const fieldAction = /^\.(?<field>\w+)$/;
const indexAction = /^index +\.(?<map>Labels|Annotations) +"(?<key>[^"]+)"$/;

/** Throws on an unknown field or any other action. */
export function expandTemplate(
  template: string,
  fields: Record<string, string | undefined>,
  index: (map: 'labels' | 'annotations', key: string) => string | undefined = () => '',
): string {
  return template.replace(anyAction, (whole, action: string) => {
    const { field } = fieldAction.exec(action.trim())?.groups ?? {};
    if (field && Object.hasOwn(fields, field)) return fields[field] ?? '';
    const { map, key } = indexAction.exec(action.trim())?.groups ?? {};
    if (key) return index(map === 'Labels' ? 'labels' : 'annotations', key) ?? '';
    const supported = Object.keys(fields).map((name) => `{{.${name}}}`);
    throw new Error(
      `cannot evaluate ${whole}: Drydock supports ${supported.join(', ')}, and index on .Labels or .Annotations`,
    );
  });
}
