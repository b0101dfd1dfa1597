# Search on the CPU.
channels: [conda-forge]
dependencies:
  - python=3.12
  - pip
  - pip:
      - ale-py==0.12.1
      - av==18.1.0
      - faiss-cpu==1.15.1
      - filelock==4.2.11
      - huggingface_hub==2.4.0
      - numpy==2.4.6
      - onnx==1.23.2
      - onnxruntime==1.31.1
      - opencv-python-headless==5.0.0.93
      - openpyxl==3.1.5
      - pandas==3.1.1
      - pillow==13.0.0
      - pillow_heif==1.9.0
      - platformdirs==4.14.7
      - pyarrow==26.0.1
      - PyYAML==6.0.3
      - scikit-image==0.26.0
      - scikit-learn==1.9.1
      - scikit-video==1.1.11
      - scipy==1.17.1
      - snakemake==9.27.1
      - threadpoolctl==3.8.0
