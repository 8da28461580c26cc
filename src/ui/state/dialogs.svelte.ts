// Which of the dialogs that several features can open are shown.

export class Dialogs {
  sandboxOpen = $state(false);
  backupOpen = $state(false);
  /** Without a file, the dialog asks for one. */
  restore = $state.raw<{ file?: Blob } | undefined>();
  addonsOpen = $state(false);
  kubeadmOpen = $state(false);
  racksOpen = $state(false);
  shareOpen = $state(false);
  whatIfOpen = $state(false);
  /** A sandbox file or backup awaiting confirmation. */
  offeredFile = $state.raw<Blob | undefined>();
}
