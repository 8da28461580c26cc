export function packHeadless(directory: string): Promise<string>;
