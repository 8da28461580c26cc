// Identifies user programs.

/** A file that runs instead of being applied. */
export const isCode = (name: string): boolean => /\.ts$/.test(name);

/** The editor's accessible name while it shows a file. */
export function editorLabel(name: string): string {
  if (isCode(name)) return 'TypeScript editor';
  return /\.ya?ml$/.test(name) ? 'YAML editor' : 'Text editor';
}
