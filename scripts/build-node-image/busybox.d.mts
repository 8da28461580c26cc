export function withChanges(configuration: string, changes: string): string;
