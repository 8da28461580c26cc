// The agent's subcommands for files that pods can change, which volumes.c documents.
#pragma once

int stat_in_volume(char **argv);
int read_in_volume(char **argv);
int pin_mount(char **argv);
int unpin_mounts(char **argv);
int set_volume_group(char **argv);
