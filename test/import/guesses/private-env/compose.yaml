# Git does not track app.env in the test.
# Right: no value of a file that Git ignores is in the stack file. All values are made up.
services:
  api:
    build: .
    ports: ["8080:8080"]
    env_file: app.env
