services:
  web:
    build: web
    image: visits:1.0
    pull_policy: never
    environment:
      REDIS_HOST: db
    ports:
      - "8080:80"
    depends_on:
      - db
    restart: unless-stopped
  db:
    image: redis:7
    command: [redis-server, --appendonly, "yes", --appendfsync, always]
    volumes:
      - data:/data
    restart: unless-stopped

volumes:
  data:
