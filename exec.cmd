@rem Stands in for the POSIX builtin under cmd.exe, which searches the current directory.
@rem "npm run serve" needs exec because dash does not forward signals from npm to the server.
@%*
