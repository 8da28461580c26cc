#!/bin/sh
# A configuration file is served, a subcommand goes to the registry, and anything else is run as it is.
case $1 in
*.yml | *.yaml) exec registry serve "$@" ;;
serve | garbage-collect | help | -*) exec registry "$@" ;;
esac
exec "$@"
