export function bundle(entry: string): Promise<string>;
export function copyQuickJs(directory: string): void;
