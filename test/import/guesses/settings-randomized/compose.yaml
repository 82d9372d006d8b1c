# Right: each of these settings keeps its value.
services:
  api:
    build: .
    ports: ["8080:8080"]
    environment:
      ROUTING_KEY: orders.created
      PARTITION_KEY: tenant
      TOKENIZER_MODEL: bert-base-uncased
      OIDC_TOKEN_ENDPOINT: https://login.example.com/oauth/token
      PASSWORD_HASHER: argon2
      SECRETS_BACKEND: vault
