"""What knows nothing of clusters: errors, findings, texts, files."""
