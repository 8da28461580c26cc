import type { ConfigMap } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Verdict } from '../../src/lessons/check.ts';

const setting =
  (name: string, key: string, judge: (value: string) => Verdict): Check =>
  async (look) => {
    const configMap = await look.get<ConfigMap>(`/api/v1/namespaces/default/configmaps/${name}`);
    if (!configMap)
      return `The ConfigMap ${name} does not exist yet. Check that --- separates the two objects, apply the file, and read any error.`;
    const value = configMap.data?.[key];
    return value === undefined ? `The ConfigMap ${name} has no key ${key} under data.` : judge(value);
  };

export const checks: Record<string, Check> = {
  'block-written': setting('lunch', 'dishes', (value) => {
    const lines = value.trim().split(/\s*\n\s*/);
    if (lines.length === 1) return `dishes is on one line: ${lines[0]}. Which sign keeps line breaks?`;
    return lines.join() === 'soup,salad' || `The lines are ${lines.join(', ')}. They must be just soup and salad.`;
  }),

  'second-document': setting('dinner', 'price', (value) => value === '9.50' || `price is ${value}, not 9.50.`),
};
