// Scenarios and programs know the replicas as replica-1, replica-2 and so on. Reports call them "your program".

/** Quoted text and the program's error messages are data, as is a name such as web-replica-1. */
const dataOrReplica = /"[^"]*"|last (?:uncaught error|rejected request): .*|(?<![\w/=-])replica-(\d+)(?![\w-])/gs;

export const isReplica = (component: string): boolean => /^replica-\d+$/.test(component);

/**
 * Replaces the internal names in a text about a run with `count` replicas. Of several, the first that it mentions is
 * "replica 2 of your program", unless the style is short.
 */
export function nameReplicas(text: string, count: number, style?: 'short'): string {
  let suffix = style ? '' : ' of your program';
  return text.replace(dataOrReplica, (match, number: string | undefined, offset: number) => {
    if (!number) return match;
    const name = count > 1 ? `replica ${number}${suffix}` : 'your program';
    suffix = '';
    const startsSentence = /(^|\. )$/.test(text.slice(0, offset));
    return startsSentence ? name.charAt(0).toUpperCase() + name.slice(1) : name;
  });
}
