export function updateImages(
  args: string[],
  options: { index: string; version: string; folder: string; print(text: string): void },
): Promise<void>;
