// The subset of Go templates that Knative's documentation uses for names: {{.Field}} and {{index .Labels "key"}}.

/** Throws on an unknown field or any other action. */
export function expandTemplate(
  template: string,
  fields: Record<string, string | undefined>,
  index: (map: 'labels' | 'annotations', key: string) => string | undefined = () => '',
): string {
  return template.replace(/\{\{([^{}]*)\}\}/g, (whole, action: string) => {
    const field = /^\.(\w+)$/.exec(action.trim())?.[1];
    if (field && Object.hasOwn(fields, field)) return fields[field] ?? '';
    const [, map, key] = /^index +\.(Labels|Annotations) +"([^"]+)"$/.exec(action.trim()) ?? [];
    if (key) return index(map === 'Labels' ? 'labels' : 'annotations', key) ?? '';
    const supported = Object.keys(fields).map((name) => `{{.${name}}}`);
    throw new Error(
      `cannot evaluate ${whole}: Drydock supports ${supported.join(', ')}, and index on .Labels or .Annotations`,
    );
  });
}
