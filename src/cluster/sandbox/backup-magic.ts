// Recognises a backup by its first bytes, without loading the code that reads it.

export const magic = 'DrydockBackup ';

export const isBackup = async (file: Blob): Promise<boolean> => (await file.slice(0, magic.length).text()) === magic;
